import fs, { mkdtempSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { NodeDisk } from './node-disk.ts';
import { SeededRandom } from './random.ts';

test('a cached read fills exactly the given buffer, or reports failure', (context) => {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-cached-read-'));
  const file = new NodeDisk().open(join(directory, 'file'), 'write');
  onTestFinished(() => {
    file.close();
    rmSync(directory, { recursive: true });
  });
  const content = new SeededRandom(1).bytes(50_000);
  file.write([content], 0);
  const memory = Buffer.alloc(30_000);
  const into = memory.subarray(1000, 21_000);
  if (file.readCached?.(123, into) !== true)
    context.skip('this platform or file system lacks RWF_NOWAIT. Run the test on Linux with ext4 or XFS');
  const expected = Buffer.concat([Buffer.alloc(1000), content.subarray(123, 20_123), Buffer.alloc(9000)]);
  expect(memory.equals(expected)).toBe(true);
  expect(file.readCached?.(40_000, into)).toBe(false);
});

test('the size of a volume is a safe integer, although Amazon EFS reports 8 EiB', async () => {
  const stats = { bsize: 2 ** 20, blocks: 2 ** 43, bavail: 2 ** 43 };
  const statfs = (_path: string, done: (error: null, result: object) => void): void => done(null, stats);
  const spy = vi.spyOn(fs, 'statfs').mockImplementation(statfs as typeof fs.statfs);
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  const max = Number.MAX_SAFE_INTEGER;
  expect(await new NodeDisk().freeBytesAsync(tmpdir())).toEqual({ total: max, usable: max });
});
