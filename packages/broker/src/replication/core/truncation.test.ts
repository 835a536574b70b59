import { expect, test } from 'vitest';
import { planOutOfRange, planTruncation } from './truncation.ts';

/** A follower log with epoch 1 from offset 0, epoch 3 from offset 10, epoch 5 from offset 20, and log end offset 30. */
const log = {
  logEndOffset: 30,
  highWatermark: 12,
  endOffsetForEpoch(epoch: number) {
    if (epoch > 5) return { epoch: -1, endOffset: -1 };
    if (epoch === 5) return { epoch: 5, endOffset: 30 };
    if (epoch >= 3) return { epoch: 3, endOffset: 20 };
    return epoch >= 1 ? { epoch: 1, endOffset: 10 } : { epoch, endOffset: 0 };
  },
};

test.each([
  ["truncates to the leader's end of a shared epoch if that is lower", { epoch: 3, endOffset: 15 }, 15],
  ['truncates to the local end of a shared epoch if that is lower', { epoch: 3, endOffset: 25 }, 20],
  ['truncates to the end of the next lower epoch if the epoch is unknown locally', { epoch: 4, endOffset: 26 }, 20],
  ["truncates to the leader's end offset if the epoch is newer than all local epochs", { epoch: 9, endOffset: 17 }, 17],
  ['truncates the whole log if the epoch is older than all local epochs', { epoch: 0, endOffset: 5 }, 0],
  ['checks an older epoch with another fetch before it truncates that epoch', { epoch: 4, endOffset: 15 }, 20],
  ['truncates the whole log if the shared epoch is empty on the leader', { epoch: 1, endOffset: 0 }, 0],
  ['truncates to the high watermark if only the epoch is unknown', { epoch: -1, endOffset: 5 }, 12],
  ['truncates to the high watermark if only the end offset is unknown', { epoch: 3, endOffset: -1 }, 12],
])('%s', (_, diverging, offset) => {
  expect(planTruncation(diverging, log)).toBe(offset);
});

test('a follower truncates to its high watermark if the leader reports no epoch', () => {
  expect(planTruncation({ epoch: -1, endOffset: -1 }, log)).toBe(12);
});

test.each([
  [
    'truncates if the leader has a shorter log',
    { logStartOffset: 0, logEndOffset: 20 },
    { kind: 'truncate', offset: 20 },
  ],
  [
    'restarts the log if the leader starts after its end',
    { logStartOffset: 40, logEndOffset: 50 },
    { kind: 'restart', offset: 40 },
  ],
  [
    'continues if the leader starts and ends at its end',
    { logStartOffset: 30, logEndOffset: 30 },
    { kind: 'continue', offset: 30 },
  ],
  ['continues if the logs overlap', { logStartOffset: 5, logEndOffset: 50 }, { kind: 'continue', offset: 30 }],
])('after OFFSET_OUT_OF_RANGE: %s', (_, leader, plan) => {
  for (const leaderEpoch of [5, 6]) expect(planOutOfRange({ ...leader, leaderEpoch }, log)).toEqual(plan);
});

test('batches with an epoch newer than the current leader epoch are truncated', () => {
  const leader = { leaderEpoch: 4, logStartOffset: 5, logEndOffset: 50 };
  expect(planOutOfRange(leader, log)).toEqual({ kind: 'truncate', offset: 20 });
  expect(planOutOfRange({ ...leader, leaderEpoch: 0 }, log)).toEqual({ kind: 'truncate', offset: 0 });
});
