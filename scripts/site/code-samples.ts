/**
 * Type-checks the `ts` and `js` code blocks of Markdown files against the packed libraries, installed with npm.
 *
 * The blocks of one page form one program, in which each block sees the names that earlier blocks declared. A sample
 * may use names that it does not declare, such as the reader's own functions, and packages that are not installed.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import { spawnSync } from 'cross-spawn';
import { run } from '../portable.ts';

/** Inside the conformance package, whose dependencies include kafkajs and zod. */
const directory = 'test/conformance/.cache/code-samples';
const fromServer = createRequire(resolve('packages/server/package.json'));
/** Other packages whose objects the samples pass to the libraries. */
const paths = Object.fromEntries(
  ['pino', 'prom-client'].map((name) => [name, [fromServer.resolve(name).replace(/\.js$/, '.d.ts')]]),
);
/** Samples often use these names without declaring them. Without types, their calls would not be checked. */
const globals = `
  declare const { string, nullable, kafkajsRegistry, confluentRegistry }: typeof import('@tidelog/client');
  declare const kafka: import('@tidelog/client').Kafka;
  declare const producer: import('@tidelog/client').Producer;
  declare const consumer: import('@tidelog/client').Consumer;
  declare const cluster: import('@tidelog/testing').TestCluster;`;
/** Errors about undeclared names, about parameters that are untyped as a result, and about the rewritten imports. */
const undeclared = /^TS(2304|2552|2582|2593|18004|7006|7031|2775)$/;
/** Errors that only strict TypeScript reports, which do not apply to a JavaScript sample. */
const onlyStrict = /^TS(7005|7019|7034|7053|2531|2532|18046|18047|18048)$/;

interface SourceLine {
  readonly text: string;
  readonly line: number;
  readonly language: string;
}

/** Returns the errors, each with the page and line of the sample. */
export function checkCodeSamples(pages: readonly string[], tarballs: readonly string[]): string[] {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const programs = pages.map(programOf);
  programs.forEach((lines, i) => writeFileSync(join(directory, `${i}.ts`), lines.map(({ text }) => text).join('\n')));
  writeFileSync(join(directory, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(directory, 'globals.d.ts'), globals);
  run('npm', ['install', '--offline', '--no-audit', '--no-fund', ...tarballs], { cwd: directory });
  const compilerOptions = { paths, noEmit: true, noUncheckedIndexedAccess: false, noImplicitReturns: false };
  writeFileSync(
    join(directory, 'tsconfig.json'),
    JSON.stringify({ extends: '../../../../tsconfig.base.json', compilerOptions }),
  );
  const { stdout, error } = spawnSync(
    'node_modules/.bin/tsc',
    ['-p', directory, '--pretty', 'false', '--singleThreaded'],
    {
      encoding: 'utf8',
    },
  );
  if (error instanceof Error) throw error;
  const reported = stdout.matchAll(/code-samples\/(\d+)\.ts\((\d+),\d+\): error (TS\d+): (.*)/g);
  return Array.from(reported).flatMap(([, page, row, code = '', message = '']) => {
    const { line, language } = programs[Number(page)]?.[Number(row) - 1] ?? {};
    const isUninstalled = code === 'TS2307' && !message.includes('@tidelog/');
    if (isUninstalled || undeclared.test(code) || (language === 'js' && onlyStrict.test(code))) return [];
    return [`${pages[Number(page)]}:${line}: ${code}: ${message}`];
  });
}

/** Nests each block in the previous one, so that a block can declare a name again. */
function programOf(page: string): SourceLine[] {
  const markdown = readFileSync(page, 'utf8');
  const lines: SourceLine[] = [];
  let depth = 0;
  for (const { index, 1: language = '', 2: code = '' } of markdown.matchAll(/^ *```(ts|js)\n(.*?)^ *```/gms)) {
    const first = markdown.slice(0, index).split('\n').length + 1;
    const [body, imports] = withoutImports(code, `block${depth++}`);
    lines.unshift(...imports.map((text) => ({ text, line: first, language })));
    lines.push(...`{${body}`.split('\n').map((text, i) => ({ text, line: first + i, language })));
  }
  return [...classImportsOf(markdown), ...lines, { text: `${'}'.repeat(depth)} export {};`, line: 0, language: 'ts' }];
}

/** A block's alias of an imported class is only a value, so the class is imported again for use as a type. */
function classImportsOf(markdown: string): SourceLine[] {
  const imports = new Map<string, string>();
  for (const [, names = '', from] of markdown.matchAll(/^import \{([^}]*)\} from ('@tidelog.*');/gm))
    for (const name of names.split(',').map((one) => one.trim()))
      if (/^[A-Z]\w*$/.test(name)) imports.set(name, `import { ${name} } from ${from};`);
  return Array.from(imports.values(), (text) => ({ text, line: 0, language: 'ts' }));
}

/** Replaces a block's imports and exports, which are valid only at the top level. Line numbers do not change. */
function withoutImports(code: string, prefix: string): [body: string, imports: string[]] {
  const imports: string[] = [];
  const body = code
    .replaceAll(
      /^import (type )?(\{[^}]*\}|(?:\* as )?\w+) from ('.*');/gm,
      (whole, isType: string | undefined, names: string, from: string) => {
        const module = `${prefix}_${imports.length}`;
        imports.push(`import * as ${module} from ${from};`);
        if (names.startsWith('* as ')) return `const ${names.slice('* as '.length)} = ${module};`;
        const bindings = names.startsWith('{') ? names.slice(1, -1).split(',') : [`default as ${names}`];
        const aliases = bindings
          .map((binding) => binding.trim())
          .filter((binding) => binding !== '')
          .map((binding) => {
            const [name, alias = name] = binding.replace(/^type /, '').split(' as ');
            const keyword = isType !== undefined || binding.startsWith('type ') ? 'type' : 'const';
            return `${keyword} ${alias} = ${module}.${name};`;
          });
        return aliases.join(' ') + whole.replaceAll(/[^\n]/g, '');
      },
    )
    .replaceAll(/^export default /gm, 'void ')
    .replaceAll(/^export /gm, '');
  return [body, imports];
}
