import { boldText, paragraphOf } from '../../../book/markdown/model.ts';
import { CLOSEST_SECTIONS } from '../../../commands/prompt/interpret.ts';
import { clipInput } from '../../../core/text.ts';
import type { Overlay } from '../../../reader/controller/book-state.ts';
import { bookGlossary } from '../../../reader/reference/glossary.ts';
import { type Line, styled } from '../../../view/block.ts';
import { render } from '../../../view/render.ts';
import type { TuiState } from '../state/tui-state.ts';
import { renderContents } from './contents.ts';
import { computeLayout } from './layout.ts';
import { createRowRenderer, type RowRenderer } from './renderer.ts';

type ReferencePage = Extract<Overlay, { readonly kind: 'page' }>;

/** The rows of an overlay, which replace those of the page. */
export function renderOverlay(state: TuiState, overlay: Overlay, width: number, height: number): readonly string[] {
  const draw = createRowRenderer(width, state.look);
  switch (overlay.kind) {
    case 'chapters': {
      const { rows, selectedRow } = renderContents(state, overlay.selected, width);
      return windowAround(rows, selectedRow, height);
    }
    case 'search':
      return renderSearchResults(state, overlay, draw, height);
    case 'glossary': {
      const { entries } = bookGlossary(state.chapters);
      const title: Line = [
        styled('Glossary', 'strong'),
        `  ${overlay.selected + 1} of ${entries.length} terms. Type glossary TERM to look one up.`,
      ];
      const lines = windowAround(entries, overlay.selected, height - 1).map(
        (entry): Line => [
          ...listItem(entry.term, entry === entries[overlay.selected]),
          styled(`  ${entry.definition}`, 'dim'),
        ],
      );
      return [title, ...lines].map(draw.line);
    }
    case 'page': {
      const top = Math.min(overlay.scrollOffset, maxOverlayScroll(state, overlay));
      return renderReferencePage(overlay, draw).slice(top, top + height);
    }
  }
}

function windowAround<T>(items: readonly T[], selected: number, size: number): readonly T[] {
  const top = Math.max(0, Math.min(items.length - size, selected - Math.floor(size / 2)));
  return items.slice(top, top + size);
}

const listItem = (label: string, selected: boolean): Line =>
  selected ? [styled(`▸ ${label}`, 'accent')] : ['  ', styled(label, 'strong')];

const renderReferencePage = ({ content }: ReferencePage, draw: RowRenderer): readonly string[] =>
  'nodes' in content
    ? [...draw.prose([paragraphOf(boldText(content.title))]).rows, '', ...draw.prose(content.nodes).rows]
    : render(content, { ...draw.look, width: draw.width });

/** The largest scroll offset of a reference page. */
export function maxOverlayScroll(state: TuiState, page: ReferencePage): number {
  const { width, bodyHeight } = computeLayout(state);
  return Math.max(0, renderReferencePage(page, createRowRenderer(width, state.look)).length - bodyHeight);
}

/**
 * A few sections, and below them the paragraph of the selected one. The definition comes first if
 * the query is a glossary term and there is room.
 */
function renderSearchResults(
  state: TuiState,
  { query, hits, selected }: Extract<Overlay, { kind: 'search' }>,
  draw: RowRenderer,
  height: number,
): readonly string[] {
  const entry = bookGlossary(state.chapters).lookUp(query);
  const definition =
    entry === undefined ? [] : [...draw.wrap([styled(entry.term, 'strong'), `: ${entry.definition}`]), ''];
  const heading = draw.line([
    styled(`Closest sections (${selected + 1} of ${hits.length}) for "${clipInput(query)}"`, 'dim'),
  ]);
  const titles = windowAround(hits, selected, CLOSEST_SECTIONS).map((hit) => {
    const number = state.presentation === undefined ? hit.number : hit.scene + 1;
    return draw.line(listItem(`${number} ${hit.title}`, hit === hits[selected]));
  });
  const paragraph = (hits[selected]?.text ?? '').split('\n').flatMap((line) => draw.wrap([line]));
  const rows = [heading, ...titles, '', ...paragraph];
  if (rows.length > height)
    return [...rows.slice(0, height - 1), draw.line([styled('… Enter opens the section.', 'dim')])];
  return definition.length + rows.length <= height ? [...definition, ...rows] : rows;
}
