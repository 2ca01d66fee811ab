/** The extensions that always mean Markdown. */
export const MARKDOWN_EXTENSION: RegExp = /\.(md|markdown)$/i;

/** Those of Quarto, R Markdown, MDX, MultiMarkdown and others. A valid script with such a name stays a script. */
export const MARKDOWN_DIALECT_EXTENSION: RegExp = /\.(qmd|rmd|mdx|mmd|mdown|mkd)$/i;

export const hasMarkdownName = (file: string): boolean =>
  MARKDOWN_EXTENSION.test(file) || MARKDOWN_DIALECT_EXTENSION.test(file);
