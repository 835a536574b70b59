/** Packs the published libraries, for the code samples and the API references. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { withSlashes } from '../portable.ts';
import { packAll, stagedPath } from '../release/pack.ts';
import { published } from '../release/published.ts';

const directory = resolve('site/.cache/packages');

/** Returns the paths of the tarballs. */
export async function packLibraries(): Promise<string[]> {
  const isLibrary = (name: string): boolean => published.some((one) => one.name === name && one.library !== undefined);
  return [...(await packAll(directory, isLibrary)).values()];
}

/** Returns the main declaration file of a library that `packLibraries` has packed. */
export function typesOf(name: string): string {
  const staged = stagedPath(directory, name);
  const { types } = JSON.parse(readFileSync(resolve(staged, 'package.json'), 'utf8')) as { types: string };
  // TypeDoc reads an entry point as a glob pattern, in which a backslash is not a separator.
  return withSlashes(resolve(staged, types));
}
