/** Generates the TypeScript API references with TypeDoc, from the declarations that the packages ship. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { run } from '../../portable.ts';
import { typesOf } from '../library-types.ts';

/** Returns the page of a library. `directory` is for temporary files. */
export function typescriptReference(name: string, directory: string): string {
  const entry = typesOf(name);
  const to = resolve(directory, 'typedoc', name);
  mkdirSync(to, { recursive: true });
  const compilerOptions = {
    target: 'esnext',
    lib: ['esnext'],
    module: 'preserve',
    strict: true,
    typeRoots: [resolve('node_modules/@types')],
  };
  writeFileSync(join(to, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: [entry] }));
  const options = {
    name,
    entryPoints: [entry],
    tsconfig: join(to, 'tsconfig.json'),
    out: join(to, 'markdown'),
    plugin: ['typedoc-plugin-markdown'],
    router: 'module',
    readme: 'none',
    highlightLanguages: [],
    validation: false,
    logLevel: 'Error',
    skipErrorChecking: true,
    disableSources: true,
    excludeExternals: true,
    hidePageHeader: true,
    hideBreadcrumbs: true,
    useCodeBlocks: true,
    useHTMLAnchors: true,
    useHTMLEncodedBrackets: true,
    parametersFormat: 'table',
    interfacePropertiesFormat: 'table',
    classPropertiesFormat: 'table',
    typeDeclarationFormat: 'table',
    tableColumnSettings: { hideModifiers: true, hideInherited: true, hideOverrides: true },
  };
  writeFileSync(join(to, 'typedoc.json'), JSON.stringify(options));
  run('node_modules/.bin/typedoc', ['--options', join(to, 'typedoc.json')], {
    cwd: 'site',
    stdio: 'inherit',
  });
  return readFileSync(join(to, 'markdown/README.md'), 'utf8').replaceAll('](README.md#', '](#');
}
