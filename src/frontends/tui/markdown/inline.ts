import chalk from 'chalk';
import TerminalRenderer from 'marked-terminal';
import { type Inline, imagePlaceholder, isWebAddress } from '../../../book/markdown/model.ts';
import { styleInlineCommand } from '../../../view/theme.ts';

/** marked-terminal styles emphasis and highlights code. */
export const terminalRenderer: TerminalRenderer = new TerminalRenderer({ emoji: false, reflowText: false, tab: 0 });

export const renderInline = (content: readonly Inline[]): string => content.map(renderElement).join('');

/**
 * Unlike marked-terminal, this emits no hyperlink sequences, which scrolling could split. Without
 * colour, code keeps its backticks.
 */
function renderElement(inline: Inline): string {
  switch (inline.kind) {
    case 'text':
    case 'formula':
      return inline.text.replaceAll('\n', ' ');
    case 'code':
      return chalk.level === 0 ? `\`${inline.text}\`` : styleInlineCommand(inline.text);
    case 'strong':
    case 'em':
    case 'del':
      return terminalRenderer[inline.kind](renderInline(inline.content));
    case 'link': {
      const text = renderInline(inline.content);
      // Relative links cannot be followed in a terminal, so show only their text.
      return !isWebAddress(inline.href) || text === inline.href
        ? chalk.underline(text)
        : `${text} (${chalk.underline(inline.href)})`;
    }
    case 'image':
      return chalk.dim(imagePlaceholder(inline));
    case 'break':
      return '\n';
  }
}
