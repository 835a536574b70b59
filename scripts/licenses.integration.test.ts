import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { buildConsole } from './console.ts';
import { licensesOf } from './licenses.ts';

const directory = mkdtempSync(join(tmpdir(), 'tidelog-licenses-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Creates a package inside another one, and returns its main file. */
function install(name: string, manifest: object, files: Readonly<Record<string, string>> = {}): string {
  const path = join(directory, 'node_modules/outer/node_modules', name);
  mkdirSync(path, { recursive: true });
  writeFileSync(join(path, 'package.json'), JSON.stringify({ name, version: '1.0.0', ...manifest }));
  for (const [file, text] of Object.entries(files)) writeFileSync(join(path, file), text);
  return join(path, 'index.js');
}

test("a package's license and notice are included once", () => {
  const file = install('@scope/complete', {}, { 'LICENSE-MIT.txt': 'the terms', NOTICE: 'the notice' });
  const [, ...sections] = licensesOf([file, file, import.meta.filename]).split(/^=+\n/m);
  expect(sections).toEqual(['@scope/complete 1.0.0\n\nthe terms\n\nthe notice\n']);
});

test('a package without a license file gets its copyright holders and the standard texts', () => {
  const manifest = { license: '(MIT AND BSD-3-Clause)', author: 'Ada' };
  const file = install('declared', manifest, { 'index.js': '// Copyright 2020 Grace' });
  expect(licensesOf([file])).toMatch(/Ada.*Copyright 2020 Grace.*Permission is hereby granted.*Redistribution/s);
});

test('a package without any license fails the build', () => {
  expect(() => licensesOf([install('unlicensed', {})])).toThrow('cannot bundle unlicensed');
});

test("the console's page links to the licenses of its libraries", async () => {
  const read = (file: string): string => readFileSync(join(directory, 'console', file), 'utf8');
  await buildConsole(join(directory, 'console'));
  const [, file = ''] = /rel="license" href="(.*?)"/.exec(read('index.html')) ?? [];
  expect(read(file)).toMatch(/^preact \d.*^uplot \d/ms);
});
