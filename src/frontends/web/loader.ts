import { SUPPORTED_BROWSERS } from '../supported-browsers.ts';
import { decompressElement } from './embedded-text.ts';

/**
 * The page's only uncompressed script. It unpacks the bundle of main.tsx, which the content
 * security policy admits by its hash.
 */
async function startBundle(): Promise<void> {
  if (!isSupported())
    return showMessage(
      `This browser is too old for the interactive page, which needs ${SUPPORTED_BROWSERS}. The text follows.`,
    );
  const script = document.createElement('script');
  script.id = 'page-script';
  script.textContent = await decompressElement('page-bundle');
  // The script runs during `append`, but reports its errors to the window.
  addEventListener('error', showFailure);
  document.body.append(script);
  removeEventListener('error', showFailure);
}

function isSupported(): boolean {
  return (
    'DecompressionStream' in window &&
    'Segmenter' in Intl &&
    CSS.supports('color', 'light-dark(red, red)') &&
    CSS.supports('selector(& :has(a))')
  );
}

function showFailure(): void {
  showMessage('The interactive page could not start. Download the file again, or use a newer browser.');
}

/** Filling `#app` also reveals the static text. */
function showMessage(text: string): void {
  const message = document.createElement('p');
  message.className = 'card failure-message';
  message.setAttribute('role', 'alert');
  message.textContent = text;
  document.getElementById('app')?.append(message);
}

addEventListener('DOMContentLoaded', () => startBundle().catch(showFailure));
