import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import type { EmbeddedBook } from '../../book/embedded-book.ts';
import { escapeText, voidElement } from './static/markup.ts';
import type { WebAssets } from './web-assets.ts';

const hashSource = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`;

/** Allows only the page's own scripts and style sheet, and the workers that they start. */
function contentSecurityPolicy({ loader, script, style }: WebAssets): string {
  return [
    "default-src 'none'",
    `script-src ${hashSource(loader)} ${hashSource(script)}`,
    `style-src ${hashSource(style)}`,
    'worker-src blob:',
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');
}

const GZIP_OS_OFFSET = 9;
const GZIP_UNKNOWN_OS = 255;

/** Base64 has no `<`, so no text can end the element that holds it. */
function encode(text: string): string {
  const compressed = gzipSync(text);
  // The header would otherwise differ between operating systems.
  compressed[GZIP_OS_OFFSET] = GZIP_UNKNOWN_OS;
  return compressed.toString('base64');
}

/** Three linked nodes. An inline icon also stops browsers from requesting /favicon.ico. */
const ICON =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="7" fill="#1d5a86"/>' +
  '<path d="M16 9l8 14H8z" fill="none" stroke="#fff" stroke-width="1.6"/>' +
  '<path d="M16 9h0M24 23h0M8 23h0" stroke="#fff" stroke-width="8" stroke-linecap="round"/></svg>';

/** Metadata for search engines and link previews. A picture would need the page's own address. */
function previewMetadata(title: string, description: string): string {
  const tags: readonly Readonly<Record<string, string>>[] = [
    { name: 'description', content: description },
    { property: 'og:type', content: 'website' },
    { property: 'og:title', content: title },
    { property: 'og:description', content: description },
  ];
  return tags.flatMap((tag) => (tag['content'] === '' ? [] : [voidElement('meta', tag)])).join('\n');
}

interface PageMetadata {
  readonly description: string;
  /** A valid language tag. */
  readonly lang: string;
}

/**
 * Builds the self-contained page. `staticHtml` is the text for print and for use without scripts.
 */
export function renderHtmlDocument(
  book: EmbeddedBook,
  { description, lang }: PageMetadata,
  staticHtml: string,
  assets: WebAssets,
): string {
  return `<!doctype html>
<html lang="${lang}">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${contentSecurityPolicy(assets)}">
<meta http-equiv="x-dns-prefetch-control" content="off">
<meta name="viewport" content="width=device-width, initial-scale=1, interactive-widget=resizes-content">
<meta name="color-scheme" content="light dark">
<meta name="referrer" content="no-referrer">
<title>${escapeText(book.title)}</title>
${previewMetadata(book.title, description)}
<link rel="icon" href="data:image/svg+xml,${encodeURIComponent(ICON)}">
<script>${assets.loader}</script>
<style>${assets.style}</style>
</head>
<body>
<div id="app"></div>
<div id="static">${staticHtml}</div>
<script id="page-data" type="application/gzip">${encode(JSON.stringify(book))}</script>
<script id="page-bundle" type="application/gzip">${encode(assets.script)}</script>
<template id="page-licences">
${escapeText(assets.licences)}</template>
</body>
</html>
`;
}
