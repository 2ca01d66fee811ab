// biome-ignore-all lint/suspicious/noArrayIndexKey: output is immutable and never reordered
import { Fragment, memo, type ReactElement, type ReactNode } from 'react';
import { unreachable } from '../../../core/unreachable.ts';
import type { Block, Line } from '../../../view/block.ts';
import { outcomeLines } from '../../../view/operation-result.ts';
import { findPlay } from '../../../view/play/captions.ts';
import { BlockFigure, hasFigure } from '../figures/block-figure.tsx';
import { OutputTable } from './output-table.tsx';
import { OutputTree } from './output-tree.tsx';
import { PlayOutput } from './play-output.tsx';
import { Preformatted } from './preformatted.tsx';
import { TextLine } from './text-line.tsx';

/** The width, in characters, of a drawing that has no SVG figure. */
const DRAWING_COLUMNS = 64;

/** A command's output as HTML. */
export const Blocks = memo(function Blocks({ blocks }: { readonly blocks: readonly Block[] }): ReactElement {
  return (
    <div className="output" translate="no">
      {blocks.map((block, i) => (
        <Fragment key={i}>{hasFigure(block) ? <BlockFigure block={block} /> : renderBlock(block)}</Fragment>
      ))}
    </div>
  );
});

function renderBlock(block: Block): ReactNode {
  switch (block.kind) {
    case 'text':
      return renderText(block.lines);
    case 'picture':
      return <Preformatted lines={block.lines} />;
    case 'verbatim':
      return <Preformatted lines={block.lines.map((line) => [line])} />;
    case 'drawing': {
      const play = findPlay([block]);
      return play === undefined ? <Preformatted lines={block.draw(DRAWING_COLUMNS)} /> : <PlayOutput play={play} />;
    }
    case 'table':
      return <OutputTable columns={block.columns} rows={block.rows} />;
    case 'tree':
      return <OutputTree nodes={block.roots} />;
    case 'outcome':
      return renderOutcome(block);
    default:
      return unreachable(block);
  }
}

function renderText(lines: readonly Line[]): ReactNode {
  return lines.map((line, i) => <TextLine key={i} line={line} />);
}

function renderOutcome({ row: { table = [], ...row }, late }: Extract<Block, { kind: 'outcome' }>): ReactNode {
  const names = Object.keys(table[0] ?? {});
  return (
    <>
      {renderText(outcomeLines(row, late))}
      {names.length > 0 && (
        <OutputTable
          columns={names.map((title) => ({ title, align: 'left' }))}
          rows={table.map((record) => names.map((name) => [String(record[name] ?? '')]))}
        />
      )}
    </>
  );
}
