import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';

/** The grandchild inherits standard output, so the runner's `close` event proves that both have exited. */
const runner = `
  import { spawn } from 'node:child_process';
  import { tmpdir } from 'node:os';
  import { cleanUpOnExit } from ${JSON.stringify(new URL('clean-up.ts', import.meta.url))};
  cleanUpOnExit();
  spawn('sleep', ['600'], { stdio: 'inherit' });
  process.stdout.write(tmpdir());
`;

test('SIGTERM kills the child processes and deletes the temporary files', async () => {
  const child = spawn(process.execPath, ['--input-type=module', '--eval', runner]);
  const directory = String(await once(child.stdout, 'data'));
  expect(existsSync(directory)).toBe(true);
  child.kill('SIGTERM');
  expect(await once(child, 'close')).toEqual([143, null]);
  expect(existsSync(directory)).toBe(false);
});
