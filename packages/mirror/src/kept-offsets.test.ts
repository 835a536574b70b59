import { DeleteRecords, ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { LeadingGaps } from './kept-offsets.ts';
import { scriptedMirror } from './testing/scripted-mirror.ts';

/** The copy begins with a gap of the offsets 0 to 9, and the target has the offsets below `copied`. */
async function setUp(copied: number) {
  const { to, partition } = await scriptedMirror(
    { sourceStart: 10, keepsOffsets: true },
    {
      handlers: (broker) => [
        broker.serve(DeleteRecords, 2, (_, errorCode) => ({
          topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, lowWatermark: 0, errorCode }] }],
        })),
      ],
    },
  );
  partition.plan({ ranges: [{ offset: 0, count: 13 }], last: { nextOffset: 13, partitionLeaderEpoch: 0 } }, 13);
  partition.onTargetBatches(copied, []);
  const deletions = () => to.requestsOf(DeleteRecords).map(({ topics }) => topics[0]?.partitions[0]?.offset);
  return { to, partition, gaps: new LeadingGaps(to.kafka), deletions };
}

test.each([
  [0, []],
  [4, [4]],
  [13, [10]],
])('with %i copied offsets, only the copied part of the gap is deleted, once', async (copied, expected) => {
  const { partition, gaps, deletions } = await setUp(copied);
  await gaps.delete([partition]);
  await gaps.delete([partition]);
  expect(deletions()).toEqual(expected);
});

test('a failed deletion is repeated, but not after the cutover', async () => {
  const { to, partition, gaps, deletions } = await setUp(13);
  to.failNext(DeleteRecords, ErrorCode.OFFSET_OUT_OF_RANGE, ErrorCode.OFFSET_OUT_OF_RANGE);
  for (let attempt = 0; attempt < 2; attempt++)
    await expect(gaps.delete([partition])).rejects.toMatchObject({ retriable: true });
  partition.becomeCutOver();
  await gaps.delete([partition]);
  expect(deletions()).toEqual([10, 10]);
});
