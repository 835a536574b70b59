import { expect, test } from 'vitest';
import { withoutOptionalFeatures } from '../cluster/settings.ts';
import { wrap, type Mutation } from '../mutations/mutating.ts';
import { runSeed } from '../run-seed.ts';
import { MountedDisk } from '../world/sim-disk.ts';
import { retentionBoundary } from './deleted-records.ts';

const segments = [
  { sizeInBytes: 100, endOffset: 10, ageMs: 5000 },
  { sizeInBytes: 100, endOffset: 20, ageMs: 1000 },
  { sizeInBytes: 50, endOffset: 25, ageMs: 9000 },
];

test.each([
  { bytes: -1, ms: -1, boundary: 0 },
  { bytes: 151, ms: -1, boundary: 0 },
  { bytes: 150, ms: -1, boundary: 10 },
  { bytes: 50, ms: -1, boundary: 20 },
  { bytes: -1, ms: 5000, boundary: 0 },
  { bytes: -1, ms: 2000, boundary: 10 },
  { bytes: 50, ms: 6000, boundary: 25 },
])('retention.bytes=$bytes and retention.ms=$ms delete up to offset $boundary', ({ boundary, ...retention }) => {
  expect(retentionBoundary(segments, retention)).toBe(boundary);
});

test('retention may advance the log start offset before a slow disk has renamed the segments', async () => {
  const delayRenames: Mutation['apply'] = ({ scheduler }) =>
    wrap(MountedDisk.prototype, 'renameAsync', (original) => {
      return async function renameAsync(this: MountedDisk, from, to): Promise<void> {
        if (to.endsWith('.log.deleted')) {
          await new Promise<void>((resolve) => void scheduler.after(100, scheduler.current, 'disk', resolve));
        }
        await original.call(this, from, to);
      };
    });
  const { violation, state, exemptions } = await runSeed({
    seed: 1,
    faultMs: 4000,
    mutation: { apply: delayRenames, faults: [] },
    settings: { ...withoutOptionalFeatures, brokers: 3, partitions: 1, segmentMs: 1000, retentionBytes: 500 },
  });
  expect(violation, state).toBeUndefined();
  expect(exemptions.get('deleted record')).toBeGreaterThan(0);
});
