import { Chunks } from '@tidelog/base';
import { expect, test } from 'vitest';
import { MemoryBucket } from '../testing/memory-bucket.ts';
import { readBackup, readHistory } from './stored-backup.ts';

test('the checkpoints from before a clock was set back are listed separately and can be selected', async () => {
  const bucket = new MemoryBucket();
  const start = 1_800_000_000_000;
  const keys = [10_000, 15_000, 1000, 6000].map(
    (time, sequence) => `checkpoints/000001-00000000000${sequence}-${start + time}-3-consistent`,
  );
  for (const key of keys) await bucket.put(key, Chunks.empty);
  expect((await readHistory(bucket)).periods).toMatchObject([
    { from: start + 10_000, to: start + 15_000 },
    { from: start + 1000, to: start + 6000 },
  ]);
  // The objects are empty, so the error names the checkpoint that was selected.
  await expect(readBackup(bucket, { at: start + 15_000 })).rejects.toThrow(keys[1]);
});
