import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { optionalSystemCalls } from './node-ffi.ts';

const isAvailable = optionalSystemCalls(() => true)() !== undefined;

function loadInProcess(...flags: string[]): { readonly stdout: string; readonly stderr: string } {
  const script = `
    const { optionalSystemCalls } = await import(${JSON.stringify(import.meta.resolve('./node-ffi.ts'))});
    const calls = optionalSystemCalls(({ dlopen }) => dlopen(null, { getpid: { arguments: [], return: 'i32' } }));
    console.log(process.moduleLoadList.some((name) => name.endsWith(' ffi')), calls() !== undefined);
    process.emitWarning('a later warning');`;
  return spawnSync(process.execPath, [...flags, '--input-type=module', '--eval', script], { encoding: 'utf8' });
}

test('node:ffi is loaded on first use, and only its own warning is suppressed', () => {
  const { stdout, stderr } = loadInProcess();
  expect(stdout).toBe(`false ${isAvailable}\n`);
  expect(stderr).not.toContain('FFI');
  expect(stderr).toContain('a later warning');
});

test.for(['--no-experimental-ffi', '--permission'])('the system calls are unavailable with %s', (flag, { skip }) => {
  skip(!isAvailable, 'node:ffi is unavailable on this platform. Run the test on Linux');
  const flags = flag === '--permission' ? [flag, '--allow-fs-read=*'] : [flag];
  expect(loadInProcess(...flags).stdout).toBe('false false\n');
});
