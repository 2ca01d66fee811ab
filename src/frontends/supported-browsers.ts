/**
 * The oldest browsers that can run the exported page, according to MDN's browser-compat-data.
 * `light-dark()` decides Chrome and Safari, and `Intl.Segmenter` decides Firefox. web/loader.ts
 * detects these features, and .build/web.mjs compiles for the same versions.
 */
export const SUPPORTED_BROWSERS = 'Chrome or Edge 123, Firefox 125, Safari 17.5 or newer';
