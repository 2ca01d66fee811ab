import { listProjectFiles } from './project-files.ts';

/** `.ci/run` runs each of these. */
export const PROJECT_NAMES = ['quick', 'process', 'terminal', 'random'] as const;
type ProjectName = (typeof PROJECT_NAMES)[number];

/**
 * Assigns test files to Vitest projects by the start of their path under test/. The first match
 * wins, and a file that matches nothing is in `quick`, the project that `npm test` runs.
 */
const PROJECT_BY_PREFIX: readonly (readonly [string, ProjectName])[] = [
  // The book in a real pseudo-terminal.
  ['tui/book.', 'quick'],
  ['tui/sweep-short-course.', 'quick'],
  ['tui/', 'terminal'],
  ['harness/terminal.', 'terminal'],

  // An edit to the book can move a released address.
  ['backward-compatibility.places.', 'quick'],
  ['backward-compatibility.', 'process'],
  ['cli/', 'process'],
  ['docs.', 'process'],
  ['export/growth.', 'process'],
  ['export/intro-workshop.', 'process'],
  ['export/shipped-lessons.', 'process'],
  ['hunt/cli.', 'process'],
  ['install.', 'process'],
  ['labs/cli.', 'process'],
  ['packaging.', 'process'],

  ['book/fairness.', 'random'],
  ['book/glossary-labels.', 'random'],
  ['book/neighbours.', 'random'],
  ['checkers/', 'random'],
  ['history/', 'random'],
  ['hunt/', 'random'],
  ['labs/', 'random'],
  ['lang/parser-properties.', 'random'],
  ['oracle/', 'random'],
  ['play/', 'random'],
  ['practice/contrasts.', 'random'],
  ['practice/designs.', 'random'],
  ['practice/drills/rules.', 'random'],
  ['practice/guessing.', 'random'],
  ['practice/scenario-skills.', 'random'],
  ['practice/scenarios.', 'random'],
  ['practice/skills.', 'random'],
  ['prompt/', 'random'],
  ['properties/', 'random'],
  ['reader/transfer.', 'random'],
  ['seeds/', 'random'],
  ['why/book-path/', 'random'],
  ['why/claims/', 'random'],
  ['why/explanation-properties.', 'random'],
  ['why/first-experiments/', 'random'],
  ['why/guards.', 'random'],
  ['why/in-flight.', 'random'],
  ['why/remedies.', 'random'],
  ['why/remedy-spelling.', 'random'],
  ['why/rule-coverage.', 'random'],
  ['why/safe-way-out.', 'random'],
  ['why/scenes/', 'random'],
  ['why/site-drills/', 'random'],
  ['why/systems.', 'random'],
];

export interface Project {
  readonly name: ProjectName;
  /** Paths relative to the repository's root. */
  readonly files: string[];
}

/** Puts every test file in exactly one project. The browser tests have their own configuration. */
export function listProjects(root: string): Project[] {
  const paths = listProjectFiles(root, 'test').filter(
    (path) => /\.test\.tsx?$/.test(path) && !path.startsWith('browser/'),
  );
  const projectOf = (path: string): ProjectName =>
    PROJECT_BY_PREFIX.find(([prefix]) => path.startsWith(prefix))?.[1] ?? 'quick';
  return PROJECT_NAMES.map((name) => ({
    name,
    files: paths.filter((path) => projectOf(path) === name).map((path) => `test/${path}`),
  }));
}
