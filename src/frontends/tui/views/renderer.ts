import { parseFragment } from '../../../book/markdown/fragment.ts';
import type { ProseNode } from '../../../book/markdown/model.ts';
import type { Line } from '../../../view/block.ts';
import { wrapLine } from '../../../view/line-layout.ts';
import { renderLine } from '../../../view/render.ts';
import { clipStyled, SGR } from '../markdown/ansi-width.ts';
import { layOutProse, type RenderedMarkdown } from '../markdown/render.ts';
import type { TuiState } from '../state/tui-state.ts';

/**
 * Renders styled text to terminal rows at a fixed width and with fixed colour and ASCII settings.
 */
export interface RowRenderer {
  readonly width: number;
  readonly look: TuiState['look'];
  /** Renders one row, truncating it if necessary. */
  line(line: Line): string;
  /** Wraps a line, indenting continuation rows by `hang` columns. */
  wrap(line: Line, hang?: number): readonly string[];
  /** Renders a fragment of Markdown, such as a question or a hint. */
  markdown(source: string): readonly string[];
  prose(nodes: readonly ProseNode[]): RenderedMarkdown;
  /** Calls `rows` with a narrower renderer and indents the result. */
  indent(by: number, rows: (draw: RowRenderer) => readonly string[]): readonly string[];
  /** Dims a row, to mark text that has already been read. */
  dim(row: string): string;
}

/** Parsing and layout are slow, and the page is rendered on every key press. */
const fragmentCache = new Map<string, readonly ProseNode[]>();
const layoutCache = new WeakMap<readonly ProseNode[], Map<string, RenderedMarkdown>>();
const MAX_FRAGMENTS = 2000;
const MAX_LAYOUTS_PER_TEXT = 8;

function cached<Value>(cache: Map<string, Value>, maxSize: number, key: string, compute: () => Value): Value {
  const value = cache.get(key) ?? compute();
  if (cache.size > maxSize) cache.clear();
  cache.set(key, value);
  return value;
}

export function createRowRenderer(width: number, look: TuiState['look']): RowRenderer {
  const draw: RowRenderer = {
    width,
    look,
    line: (line) => clipStyled(renderLine(line, look), width, '…'),
    wrap: (line, hang = 0) => wrapLine(line, Math.max(2, width), hang).map((row) => renderLine(row, look)),
    markdown: (source) => draw.prose(cached(fragmentCache, MAX_FRAGMENTS, source, () => parseFragment(source))).rows,
    prose(nodes) {
      const layouts = layoutCache.get(nodes) ?? new Map<string, RenderedMarkdown>();
      layoutCache.set(nodes, layouts);
      return cached(layouts, MAX_LAYOUTS_PER_TEXT, `${width} ${look.ascii}`, () =>
        layOutProse(nodes, width, look.ascii),
      );
    },
    indent: (by, rows) =>
      rows(createRowRenderer(Math.max(2, width - by), look)).map((row) =>
        row === '' ? '' : `${' '.repeat(by)}${row}`,
      ),
    dim: (row) => (row === '' || !look.colour ? row : `\u001b[2m${row.replace(SGR, '')}\u001b[22m`),
  };
  return draw;
}
