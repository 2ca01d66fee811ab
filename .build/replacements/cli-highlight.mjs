// Replaces cli-highlight under marked-terminal, with five grammars instead of all of highlight.js.
// Code in any other language is returned unchanged; the original prints a warning to standard
// error, which corrupts a full-screen page.
import chalk from 'chalk';
import hljs from 'highlight.js/lib/core';
import bash from 'highlight.js/lib/languages/bash';
import clojure from 'highlight.js/lib/languages/clojure';
import javascript from 'highlight.js/lib/languages/javascript';
import json from 'highlight.js/lib/languages/json';
import yaml from 'highlight.js/lib/languages/yaml';

/** Builds the grammars on first use, to keep that out of start-up. */
function hasGrammar(language) {
  if (hljs.listLanguages().length === 0)
    for (const [name, grammar] of Object.entries({ bash, clojure, javascript, json, yaml }))
      hljs.registerLanguage(name, grammar);
  return hljs.getLanguage(language) !== undefined;
}

const paint = {
  attr: chalk.cyan,
  built_in: chalk.cyan,
  comment: chalk.gray,
  keyword: chalk.blue,
  literal: chalk.blue,
  number: chalk.green,
  string: chalk.red,
  title: chalk.yellow,
  type: chalk.cyan,
};

const entities = { '&amp;': '&', '&lt;': '<', '&gt;': '>', '&quot;': '"', '&#x27;': "'" };
const decode = (html) => html.replace(/&(?:amp|lt|gt|quot|#x27);/g, (entity) => entities[entity]);

export function highlight(code, { language } = {}) {
  if (!language || !hasGrammar(language)) return code;
  const html = hljs.highlight(code, { language, ignoreIllegals: true }).value;
  const open = [];
  let out = '';
  // highlight.js emits nested HTML spans. The innermost class determines the colour.
  for (const piece of html.split(/(<span class="[^"]*">|<\/span>)/)) {
    const tag = /^<span class="hljs-([\w-]+)/.exec(piece);
    if (tag) open.push(tag[1]);
    else if (piece === '</span>') open.pop();
    else out += (paint[open.at(-1)] ?? String)(decode(piece));
  }
  return out;
}
