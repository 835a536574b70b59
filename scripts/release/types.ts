/**
 * The types of a published library: the declarations that its entry refers to, and no others. Packages that are bundled
 * do not exist for whoever installs the library, so what comes from them is copied too and referred to by its place.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

export interface TypesOptions {
  /** Where tsc has put them: `<package>/src/<file>.d.ts`. */
  readonly declarations: string;
  /** `packages/<package>/src/<file>.ts` */
  readonly entry: string;
  readonly to: string;
}

const specifier = /(?<=(?:from|import)\s*\(?\s*)['"]([^'"]+)['"]/g;

/** Returns where the entry is below `to`. */
export function copyTypes({ declarations, entry, to }: TypesOptions): string {
  const declarationOf = (path: string): string => path.replace(/\.(ts|js)$/, '.d.ts');
  const first = declarationOf(entry.replace(/^packages\//, ''));
  const seen = new Set<string>();
  const waiting = [first];
  for (let file = waiting.pop(); file !== undefined; file = waiting.pop()) {
    if (seen.has(file)) continue;
    seen.add(file);
    const from = file;
    const text = readFileSync(join(declarations, file), 'utf8').replaceAll(specifier, (whole, name: string) => {
      const [, own, subpath = ''] = /^@tidelog\/(\w+)(\/\w+)?$/.exec(name) ?? [];
      if (own === undefined && !name.startsWith('.')) {
        if (name.startsWith('node:')) return whole;
        throw new Error(`${from} speaks of ${name}, which nobody has who installs the package`);
      }
      const target = own === undefined ? declarationOf(join(dirname(from), name)) : `${own}/src${subpath}/index.d.ts`;
      if (!existsSync(join(declarations, target))) throw new Error(`${from} refers to ${target}, which is missing`);
      waiting.push(target);
      const path = relative(dirname(from), target).replace(/\.d\.ts$/, '.js');
      return `'${path.startsWith('.') ? path : `./${path}`}'`;
    });
    mkdirSync(join(to, dirname(file)), { recursive: true });
    // Who compiles with no types but those named in tsconfig.json has AbortSignal and Buffer all the same.
    writeFileSync(join(to, file), file === first ? `/// <reference types="node" />\n${text}` : text);
  }
  return first;
}
