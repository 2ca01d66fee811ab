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
  /**
   * What a simulated system does in a partition, first in its intended deployment and then with
   * other settings. It is separate from the definition, which a lesson's help shows beside an open
   * question.
   */
  readonly inPartition?: readonly PartitionBehaviour[];
  /** The CAP label that is commonly quoted for a simulated system, rightly or not. */
  readonly usualLabel?: string;
}

export interface PartitionBehaviour {
  /** By the definitions of section 2.9. Only a single node is CA. */
  readonly label: 'CP' | 'AP' | 'CA' | 'neither';
  /** Settings as `use` takes them. Absent for the defaults. */
  readonly with?: string;
  /** The reason for the label, as a clause without a full stop. */
  readonly behaviour: string;
  /** Number of the section that shows the behaviour. */
  readonly section?: string;
  /** A sentence on the case that the label does not cover. */
  readonly exception?: string;
}

/** Answers "is it CP or AP?" in one paragraph. Undefined unless the entry is a simulated system. */
export function describePartitionBehaviour(
  { inPartition, usualLabel }: GlossaryEntry,
  citesSections: boolean = true,
): string | undefined {
  if (inPartition === undefined) return undefined;
  const firstLabel = inPartition[0]?.label;
  const sentences = inPartition.flatMap(({ label, with: settings, behaviour, section, exception }, i) => {
    const name = label === 'neither' ? 'neither CP nor AP' : label;
    const reason = section === undefined || !citesSections ? behaviour : `${behaviour} (${section})`;
    const deployment = settings === undefined ? 'by default' : `with ${settings}`;
    const verb = label === firstLabel ? 'remains' : 'is';
    const claim = i === 0 ? `In a partition it is ${name} ${deployment}` : `With ${settings} it ${verb} ${name}`;
    return [`${claim}: ${reason}.`, ...(exception === undefined ? [] : [exception])];
  });
  if (usualLabel === undefined) return sentences.join(' ');

  const needed = usualLabel === firstLabel ? undefined : inPartition.find(({ label }) => label === usualLabel)?.with;
  const usually = `It is usually called ${usualLabel}`;
  return (
    needed === undefined ? [...sentences, `${usually}.`] : [`${usually}, but that takes ${needed}.`, ...sentences]
  ).join(' ');
}
