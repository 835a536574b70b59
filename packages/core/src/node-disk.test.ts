import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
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
