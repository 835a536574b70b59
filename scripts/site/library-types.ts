/** Builds the type declarations of the published libraries, for the code samples and the API references. */
import { resolve } from 'node:path';
import { withSlashes } from '../portable.ts';
import { emitDeclarations } from '../release/pack.ts';
import { published } from '../release/published.ts';
import { copyTypes } from '../release/types.ts';

const directory = resolve('site/.cache/types');
let entryPoints: ReadonlyMap<string, string> | undefined;

/** Returns the main declaration file of each library, by package name. The first call builds them. */
export function libraryTypes(): ReadonlyMap<string, string> {
  return (entryPoints ??= new Map(build()));
}

function* build(): Iterable<[name: string, entryPoint: string]> {
  const declarations = resolve(directory, 'declarations');
  emitDeclarations(declarations);
  for (const { name, directory: source, library } of published) {
    if (library === undefined) continue;
    const to = resolve(directory, name);
    const entry = copyTypes({ declarations, entry: `${source}/${library.types}`, to });
    // TypeDoc reads an entry point as a glob pattern, in which a backslash is not a separator.
    yield [name, withSlashes(resolve(to, entry))];
  }
}
