/** Defines the three test levels, and selects the tests of a level that match the filters on the command line. */
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { projects } from '../../vitest.config.ts';
import { glob, withSlashes } from '../portable.ts';

const root = join(import.meta.dirname, '../..');

/** The top-level paths that the linter and the formatter check. */
const sourceRoots = ['packages', 'test', 'bench', 'scripts', 'examples', 'vitest.config.ts'];

/** The kinds of tests in each level. Every kind except `static` and `site` is a project in vitest.config.ts. */
const levels = {
  check: ['static', 'unit'],
  test: ['static', 'unit', 'integration', 'simulation', 'conformance', 'site'],
  'test:all': ['static', 'unit', 'integration', 'simulation', 'conformance', 'site', 'long'],
} as const;

export type Level = keyof typeof levels;
export type Kind = (typeof levels)[Level][number];

export interface Selection {
  /** The kinds that have something to run. */
  readonly kinds: readonly Kind[];
  /** A file is selected if its path from the repository's root contains one of these, or if there are none. */
  readonly patterns: readonly string[];
}

/**
 * Applies filters to a level. A filter is a kind, a path relative to `directory`, or a part of a test file's path.
 *
 * @throws Error if a filter selects nothing, so that a typo cannot look like a passing run.
 */
export function select(level: Level, filters: readonly string[], directory = root): Selection {
  const isKind = (filter: string): boolean => levels['test:all'].some((kind) => kind === filter);
  const named = filters.filter(isKind);
  const patterns = filters.filter((filter) => !isKind(filter)).map((filter) => patternOf(filter, directory));
  const kinds = levels[level].filter((kind) => (named.length === 0 || named.includes(kind)) && matches(kind, patterns));
  // A source file passes the static checks, which must not look as if its tests had passed.
  const required = level === 'check' || named.includes('static') ? kinds : kinds.filter((kind) => kind !== 'static');
  const unmatched =
    patterns.find((pattern) => !required.some((kind) => matches(kind, [pattern]))) ??
    named.find((name) => !kinds.some((kind) => kind === name));
  if (unmatched !== undefined) throw new Error(`The filter "${unmatched}" selects no test of "npm run ${level}".`);
  return { kinds, patterns };
}

/** Returns the matching test files of one kind, relative to the repository's root. */
export function filesOf(kind: Kind, patterns: readonly string[] = []): string[] {
  const { include = [], exclude = [] } = projects.find(({ test }) => test?.name === kind)?.test ?? {};
  const files = glob(include, { cwd: root, exclude });
  return files.filter((file) => patterns.length === 0 || patterns.some((pattern) => file.includes(pattern)));
}

/** Returns the paths to lint and format. The linter and the formatter accept only complete paths of sources. */
export function sourcePathsOf(patterns: readonly string[]): string[] {
  if (patterns.length === 0 || patterns.includes('.')) return sourceRoots;
  return patterns.filter((path) => sourceRoots.includes(path.split('/')[0] ?? '') && existsSync(join(root, path)));
}

function matches(kind: Kind, patterns: readonly string[]): boolean {
  if (kind === 'site') return patterns.length === 0;
  return (kind === 'static' ? sourcePathsOf(patterns) : filesOf(kind, patterns)).length > 0;
}

function patternOf(filter: string, directory: string): string {
  const path = resolve(directory, filter);
  return existsSync(path) ? withSlashes(relative(root, path)) || '.' : filter;
}
