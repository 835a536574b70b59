import { execFileSync } from 'node:child_process';
import { globSync, mkdtempSync, rmSync, statSync, writeFileSync, type Stats } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { must } from '@tidelog/base';
import { afterAll, expect, test } from 'vitest';

const directory = mkdtempSync(join(tmpdir(), 'tidelog-loader-'));
afterAll(() => rmSync(directory, { recursive: true }));

const longFunctionBytes = 50_000;
const entry = join(directory, 'entry.js');
writeFileSync(entry, `(function (exports, require) { console.log(require('./chunk.js').text().length) })`);
writeFileSync(
  join(directory, 'chunk.js'),
  `(function (exports) { exports.text = () => '${'x'.repeat(longFunctionBytes)}' })`,
);

/** Runs the scripts in a new process that ends by changing a V8 flag, and returns the status of the chunk's cache. */
function run(...flags: readonly string[]): Stats {
  const program = `
    import { runScript } from '@tidelog/base/script-loader';
    import { setV8Flag } from '../node/v8-flags.ts';
    runScript(new URL('${pathToFileURL(entry).href}'), 'test');
    setV8Flag('--expose-gc');`;
  const output = execFileSync(
    process.execPath,
    [...flags, '--conditions=source', '--input-type=module', '-e', program],
    {
      cwd: import.meta.dirname,
      env: { XDG_CACHE_HOME: directory },
      encoding: 'utf8',
    },
  );
  expect(output).toBe(`${longFunctionBytes}\n`);
  return statSync(must(globSync(join(directory, 'tidelog/test-*/chunk.cache'))[0]));
}

test('the cache includes the functions that were called, and is replaced only if V8 rejects it', () => {
  const first = run();
  expect(first.size).toBeGreaterThan(longFunctionBytes);
  expect(run().ino).toBe(first.ino);
  expect(run('--no-opt').ino).not.toBe(first.ino);
});
