import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runCommand } from '../../testing/formatted-nodes.ts';

test('every error in a large index is reported', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-dump-'));
  const { error } = console;
  onTestFinished(() => {
    console.error = error;
    process.exitCode = undefined;
    rmSync(directory, { recursive: true });
  });
  using _ = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  let reported = 0;
  console.error = () => void reported++;
  // Write many identical index entries, each of which is reported as a problem. The count exceeds the maximum number of
  // function arguments, so code that spreads the problems into a call would fail.
  const entries = 600_000;
  const path = join(directory, `${'0'.repeat(20)}.index`);
  writeFileSync(path, Buffer.alloc(entries * 8, 1));
  await runCommand('debug', 'dump-log', '--index-sanity-check', path);
  expect([reported, process.exitCode]).toEqual([entries - 1, 1]);
});

test('a directory without log files is an error', async () => {
  await expect(runCommand('debug', 'dump-log', import.meta.dirname)).rejects.toThrow('no log files found');
});

test('a non-numeric --max-bytes is rejected', async () => {
  using _ = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  const dumped = runCommand('debug', 'dump-log', '--max-bytes', '1MB', import.meta.dirname);
  await expect(dumped).rejects.toThrow('whole number');
});
