/** One term of the glossary, as written in chapters/glossary. All text is plain: no Markdown. */
export interface GlossaryEntry {
  /** The standard name, in lower case unless it is a proper name or an acronym. */
  readonly term: string;
  /**
   * Other names for the same thing. Lookup ignores case, hyphens and plural endings, so those
   * variants need no alias.
   */
  readonly aliases?: readonly string[];
  /** One to three sentences that can be understood without the book. */
  readonly definition: string;
  /** Number of the section that teaches the term, such as `4.2`; a chapter's opening is `4`. */
  readonly section: string;
  /** True if the book does not teach the term. `section` is then the closest background. */
  readonly background?: true;
  /**
   * Command lines that show the term, starting with `use`. Lines that start with `expect` are
   * tested but not displayed.
   */
  readonly example?: readonly string[];
  /** Related terms, each the name or an alias of another entry. */
  readonly see?: readonly string[];
}
