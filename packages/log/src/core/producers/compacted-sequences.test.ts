import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { decideSequenceGap, type GapDecision, type GapFacts } from './compacted-sequences.ts';
import { appendBatch, noBatches, type ProducerEntry } from './producer-entry.ts';

function entryAt(lastSequence: number): ProducerEntry {
  const batches = appendBatch(noBatches, { lastSequence, lastOffset: 100, offsetDelta: 0, timestamp: 1 });
  return {
    producerId: 7,
    producerEpoch: 1,
    coordinatorEpoch: -1,
    lastTimestamp: 1,
    currentTxnFirstOffset: -1,
    batches,
  };
}

const entry = entryAt(19);
const rejected = { producerEpoch: 1, baseSequence: 22, error: ErrorCode.NOT_ENOUGH_REPLICAS, at: 0 };
const tooLarge = { ...rejected, error: ErrorCode.MESSAGE_TOO_LARGE };

// The offsets 101 to 105 may have held the sequence numbers 20 to 24.
test.each<[string, number, Partial<GapFacts> & { producerEpoch?: number }, GapDecision]>([
  ['an old sequence', 19, { compactedEnd: 2 ** 40 }, 'outOfOrder'],
  ['the smallest gap', 21, {}, 'awaitRetry'],
  ['the largest gap that fits', 25, {}, 'awaitRetry'],
  ['a larger gap', 26, {}, 'outOfOrder'],
  ['a gap after the compacted part', 21, { compactedEnd: 101 }, 'outOfOrder'],
  ['a gap that wraps around', 1, { entry: entryAt(2 ** 31 - 2) }, 'awaitRetry'],
  ['a removed epoch bump', 5, { producerEpoch: 2 }, 'awaitRetry'],
  ['a larger gap in a new epoch', 6, { producerEpoch: 2 }, 'outOfOrder'],
  ['a producer with only a marker', 50, { entry: { ...entry, batches: noBatches } }, 'awaitRetry'],
  ['an open transaction', 21, { entry: { ...entry, currentTxnFirstOffset: 100 } }, 'outOfOrder'],
  ['a retry', 22, { rejected }, 'accept'],
  ['a retry after a long backoff', 22, { rejected, now: 60_000 }, 'accept'],
  ['the rejected sequence of another epoch', 22, { rejected: { ...rejected, producerEpoch: 0 } }, 'awaitRetry'],
  ['a batch before the rejected one', 21, { rejected }, 'awaitRetry'],
  ['a batch after the rejected one', 23, { rejected }, 'awaitRetry'],
  ['the first part of a split batch', 22, { rejected: tooLarge }, 'accept'],
  ['a batch after one that was too large', 23, { rejected: tooLarge }, 'outOfOrder'],
])('%s', (_name, baseSequence, { producerEpoch = 1, ...facts }, decision) => {
  const defaults = { entry, compactedEnd: 106, logStartOffset: 0, rejected: undefined, now: 1 };
  expect(decideSequenceGap({ producerEpoch, baseSequence }, { ...defaults, ...facts })).toBe(decision);
});
