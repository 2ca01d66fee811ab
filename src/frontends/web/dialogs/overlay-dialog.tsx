import type { ReactElement } from 'react';
import type { Overlay } from '../../../reader/controller/book-state.ts';
import { Contents } from '../layout/contents.tsx';
import { Prose } from '../markdown.tsx';
import { Blocks } from '../output/blocks.tsx';
import { Dialog } from './dialog.tsx';
import { GlossaryDialog } from './glossary-dialog.tsx';
import { ProgressDialog } from './progress-dialog.tsx';
import { SearchDialog } from './search-dialog.tsx';

export function OverlayDialog({ overlay }: { readonly overlay: Overlay }): ReactElement {
  switch (overlay.kind) {
    case 'chapters':
      return (
        <Dialog title="Contents">
          <Contents />
        </Dialog>
      );
    case 'search':
      return <SearchDialog initialQuery={overlay.query} initialHits={overlay.hits} />;
    case 'glossary':
      return <GlossaryDialog />;
    case 'page': {
      const { content, title } = overlay;
      if (title === 'Progress') return <ProgressDialog />;
      // A page is prose, such as the takeaways, or else the blocks of a definition. If its items are numbered, a typed
      // digit may be meant for one of them, so it must not reach the question behind the dialog.
      return 'nodes' in content ? (
        <Dialog key="page" title={content.title} closesOnTyping={overlay.isNumbered !== true}>
          <Prose nodes={content.nodes} />
        </Dialog>
      ) : (
        <Dialog key="definition" title="Glossary" closesOnTyping>
          <Blocks blocks={content} />
        </Dialog>
      );
    }
  }
}
