/**
 * Collects the type declarations for a published library, including only the files reachable from its entry point.
 * Users cannot resolve the workspace packages that are bundled into the library, so their declarations are copied too
 * and imported by relative path.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';

export interface TypesOptions {
  /** The output directory of tsc, which contains `<package>/src/<file>.d.ts`. */
  readonly declarations: string;
  /** `packages/<package>/src/<file>.ts` */
  readonly entry: string;
  readonly to: string;
}

const specifier = /(?<=(?:from|import)\s*\(?\s*)['"]([^'"]+)['"]/g;

/** Copies the declarations and returns the path of the entry point, relative to `to`. */
export function copyTypes({ declarations, entry, to }: TypesOptions): string {
  const declarationOf = (path: string): string => path.replace(/\.(ts|js)$/, '.d.ts');
  const first = declarationOf(entry.replace(/^packages\//, ''));
  const seen = new Set<string>();
  const waiting = [first];
  for (let file = waiting.pop(); file !== undefined; file = waiting.pop()) {
    if (seen.has(file)) continue;
    seen.add(file);
    const from = file;
    // The compiler spells out the default type argument of Buffer, which is not generic before TypeScript 5.7.
    const source = readFileSync(join(declarations, file), 'utf8').replaceAll('Buffer<ArrayBufferLike>', 'Buffer');
    const text = source.replaceAll(specifier, (whole, name: string) => {
      const [, own, subpath = ''] = /^@tidelog\/(\w+)(\/\w+)?$/.exec(name) ?? [];
      if (own === undefined && !name.startsWith('.')) {
        if (name.startsWith('node:')) return whole;
        throw new Error(`${from} imports ${name}, which is not a dependency of the published package`);
      }
      const target =
        own === undefined ? declarationOf(posix.join(dirname(from), name)) : `${own}/src${subpath}/index.d.ts`;
      if (!existsSync(join(declarations, target))) throw new Error(`${from} refers to ${target}, which is missing`);
      waiting.push(target);
      const path = posix.relative(dirname(from), target).replace(/\.d\.ts$/, '.js');
      return `'${path.startsWith('.') ? path : `./${path}`}'`;
    });
    mkdirSync(join(to, dirname(file)), { recursive: true });
    // Reference Node's types, so that AbortSignal and Buffer resolve even if the user's tsconfig.json omits them.
    writeFileSync(join(to, file), file === first ? `/// <reference types="node" />\n${text}` : text);
  }
  return first;
}
