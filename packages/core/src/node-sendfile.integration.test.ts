import { spawnSync } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { nodeSendfile } from './node-sendfile.ts';

const isAvailable = nodeSendfile() !== undefined;
const unavailable = 'sendfile is unavailable on this platform. Run the test on Linux';

function loadInProcess(...flags: string[]): { readonly stdout: string; readonly stderr: string } {
  const script = `
    const { nodeSendfile } = await import(${JSON.stringify(import.meta.resolve('./node-sendfile.ts'))});
    console.log(process.moduleLoadList.some((name) => name.endsWith(' ffi')), nodeSendfile() !== undefined);
    process.emitWarning('a later warning');`;
  return spawnSync(process.execPath, [...flags, '--input-type=module', '--eval', script], { encoding: 'utf8' });
}

test('node:ffi is loaded on first use, and only its own warning is suppressed', () => {
  const { stdout, stderr } = loadInProcess();
  expect(stdout).toBe(`false ${isAvailable}\n`);
  expect(stderr).not.toContain('FFI');
  expect(stderr).toContain('a later warning');
});

test.for(['--no-experimental-ffi', '--permission'])('sendfile is unavailable with %s', (flag, { skip }) => {
  skip(!isAvailable, unavailable);
  const flags = flag === '--permission' ? [flag, '--allow-fs-read=*'] : [flag];
  expect(loadInProcess(...flags).stdout).toBe('false false\n');
});

test('a range is cached only if all of its pages are in the page cache', ({ skip }) => {
  skip(!isAvailable, unavailable);
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-sendfile-'));
  const file = openSync(join(directory, 'sparse'), 'w+');
  onTestFinished(() => {
    closeSync(file);
    rmSync(directory, { recursive: true });
  });
  // The hole between the two writes has never been read, so it has no pages.
  const end = 64 * 1024 * 1024;
  writeSync(file, Buffer.alloc(100_000, 1), 0, 100_000, 0);
  writeSync(file, Buffer.alloc(100_000, 1), 0, 100_000, end);
  expect(nodeSendfile()?.isCached(file, 4097, 90_000)).toBe(true);
  expect(nodeSendfile()?.isCached(file, end + 1, 99_999)).toBe(true);
  expect(nodeSendfile()?.isCached(file, 0, end + 100_000)).toBe(false);
});
