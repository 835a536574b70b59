/** Resolves the arguments of `npm run mutate` to source files and unit tests. */
import { dirname, relative } from 'node:path';
import { glob, withSlashes } from '../portable.ts';
import { safetyGroups } from './safety-rules.ts';

export interface Selection {
  /** The files to mutate, each with an optional range of lines, as in `file.ts:10-20`. */
  readonly sources: readonly string[];
  readonly tests: readonly string[];
  /** The folders of the packages that contain the sources. */
  readonly packages: readonly string[];
}

/** Returns one selection for each named group, and one for all other paths. Without arguments, selects every group. */
export function selectRuns(args: readonly string[], testPaths: readonly string[]): Map<string, Selection> {
  const runs = new Map<string, Selection>();
  for (const [name, { folder, sources, tests = [] }] of Object.entries(safetyGroups)) {
    if (args.length > 0 && !args.includes(name)) continue;
    const inFolder = (path: string): string => `${folder}/${path}`;
    runs.set(name, select(sources.map(inFolder), testPaths.length > 0 ? testPaths : tests.map(inFolder)));
  }
  const paths = args.filter((argument) => !runs.has(argument));
  if (paths.length > 0) runs.set('paths', select(paths, testPaths));
  return runs;
}

/** Without `testPaths`, selects the unit tests in the folders of the sources. Throws if a path matches nothing. */
export function select(sourcePaths: readonly string[], testPaths: readonly string[]): Selection {
  const sources = sourcePaths.flatMap(sourcesAt);
  const packages = [...new Set(sources.map(packageOf))];
  const tests = (testPaths.length > 0 ? testPaths : sourcePaths.flatMap(foldersOf)).flatMap((path) => {
    const files = filesAt(path).filter((file) => isUnitTest(file) && packages.includes(packageOf(file)));
    if (files.length === 0) throw new Error(`${path} has no unit test of a mutated package. Name one with --tests.`);
    return files;
  });
  return { sources, tests: [...new Set(tests)], packages };
}

function sourcesAt(argument: string): string[] {
  const [, path = argument, first, last = first] = /^(.*):(\d+)(?:-(\d+))?$/.exec(argument) ?? [];
  const files = filesAt(path).filter((file) => !/\.(test|d)\.ts$|\/src\/(.*\/)?(testing|testdata)\//.test(file));
  if (files.length === 0) throw new Error(`${path} matches no source file under packages/.`);
  return files.map((file) => (first === undefined ? file : `${file}:${first}-${last}`));
}

/** Returns the outermost folders of an argument's source files. */
function foldersOf(argument: string): string[] {
  const folders = [...new Set(sourcesAt(argument).map(dirname))];
  return folders.filter((folder) => !folders.some((parent) => folder.startsWith(`${parent}/`)));
}

function filesAt(path: string): string[] {
  const pattern = withSlashes(relative('.', path)) || '.';
  const files = glob([pattern, `${pattern}/**/*.ts`], { exclude: ['**/node_modules'] });
  return files.filter((file) => /^packages\/[^/]+\/src\/.*\.ts$/.test(file)).sort();
}

function isUnitTest(file: string): boolean {
  return file.endsWith('.test.ts') && !file.endsWith('.integration.test.ts');
}

function packageOf(file: string): string {
  return file.split('/', 2).join('/');
}
