import type { Chapter } from '../../book/types.ts';
import type { Problem } from '../../core/problem.ts';
import { resolveBookLink, sectionId } from '../../reader/links/headings.ts';
import { extractSources, SOURCES_SLUG } from '../../reader/reference/back-matter.ts';
import { buildScenes, type Scene } from '../../reader/state/page-parts.ts';
import { SUPPORTED_BROWSERS } from '../supported-browsers.ts';
import { element, escapeText, list, voidElement } from './static/markup.ts';
import { renderImage, renderInlineProse, renderNodes, withProseContext } from './static/prose.ts';
import { renderScene } from './static/scene.ts';
import { ChapterSimulation } from './static/simulation.ts';

export interface StaticBook {
  /** The content of the page's `#static` element. */
  readonly html: string;
  /** Failed expectations and rejected commands. The text shows them too. */
  readonly failures: readonly Problem[];
}

interface ChapterOutline {
  readonly chapter: Chapter;
  readonly id: string;
  /** `label` is the heading's HTML. The text before a chapter's first heading has none. */
  readonly sections: readonly { readonly scene: Scene; readonly id: string; readonly label: string | undefined }[];
}

const PREFACE = `The results in this text come from the simulator. To type commands and see the live cluster, open this page with JavaScript on, in ${SUPPORTED_BROWSERS}.`;

const numbered = (number: string | number, title: string): string =>
  `${element('span', escapeText(String(number)))} ${escapeText(title)}`;

/** How the tag of `renderImage` begins: `<img data-source="a.png"`, without the closing `>`. */
const imageTagStart = (source: string): string => voidElement('img', { 'data-source': source }).slice(0, -1);

/** Runs the chapters and renders them for print and for browsers without scripts. */
export function renderStaticBook(
  chapters: readonly Chapter[],
  title: string = 'cap-tutor',
  images: ReadonlyMap<string, string> = new Map(),
): StaticBook {
  const outlines = outlineChapters(chapters);
  const isSingleChapter = chapters.length === 1 && chapters[0]?.title === title;
  const rendered = outlines.map((outline) => renderChapter(outline, chapters, images));
  const front =
    element('h1', escapeText(title)) + element('p', PREFACE, { class: 's-summary' }) + renderContents(outlines);
  const text = [front, ...rendered.map(({ html }) => html)].join('');

  // The interactive page takes its pictures from this text, which has no hints or feedback. So the
  // pictures that it lacks are added in a hidden element.
  const unshown = [...images]
    .filter(([source]) => !text.includes(imageTagStart(source)))
    .map(([source, data]) => renderImage(source, data));
  return {
    html:
      element('main', text, isSingleChapter ? { class: 's-single' } : {}) +
      (unshown.length === 0 ? '' : element('div', unshown, { hidden: '' })),
    failures: rendered.flatMap(({ failures }) => failures),
  };
}

/** The anchors are names that the interactive page also accepts, so a link works in both. */
function outlineChapters(chapters: readonly Chapter[]): readonly ChapterOutline[] {
  return chapters.map((chapter) => ({
    chapter,
    id: String(chapter.number),
    sections: buildScenes(chapter).map((scene, i) => ({
      scene,
      id: sectionId(chapter, scene),
      label: i === 0 && chapter.sections[0]?.level === 1 ? undefined : numbered(scene.number, scene.title),
    })),
  }));
}

function renderContents(outlines: readonly ChapterOutline[]): string {
  const link = (id: string, label: string): string => element('a', label, { href: `#${id}` });
  const entries = outlines.map(({ chapter, id, sections }) => {
    const links = sections.flatMap((section) => (section.label === undefined ? [] : [link(section.id, section.label)]));
    return element('b', link(id, numbered(chapter.number, chapter.title))) + list('ol', links);
  });
  return element('nav', list('ol', entries), { 'aria-label': 'Contents' });
}

function renderChapter(
  { chapter, id, sections }: ChapterOutline,
  chapters: readonly Chapter[],
  images: ReadonlyMap<string, string>,
): StaticBook {
  const simulation = new ChapterSimulation(chapter);
  const resolveLink = (href: string): string | undefined => resolveBookLink(chapters, chapter, href);
  const inSection = (section: string, render: () => string): string =>
    withProseContext({ sectionId: section, resolveLink, images }, render);
  const sourcesId = sectionId(chapter, { slug: SOURCES_SLUG });
  const sources = inSection(sourcesId, () => renderNodes(extractSources(chapter)));
  const html = element('article', [
    element('h2', numbered(chapter.number, chapter.title), { id }),
    chapter.summary &&
      element(
        'p',
        inSection(id, () => renderInlineProse(chapter.summary)),
        { class: 's-summary' },
      ),
    ...sections.map((section) => {
      const text = inSection(section.id, () => renderScene(section.scene, simulation));
      return element('section', [section.label === undefined ? '' : element('h3', section.label), text], {
        id: section.id,
      });
    }),
    sources && element('section', [element('h3', 'Sources'), sources], { class: 's-sources', id: sourcesId }),
  ]);
  return { html, failures: simulation.failures };
}
