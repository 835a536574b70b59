import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test, vi } from 'vitest';
import { NodeDisk } from './node-disk.ts';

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
  expect(await new NodeDisk().freeBytesAsync(tmpdir())).toMatchObject({ total: max, usable: max });
});
