import { expect, test } from 'vitest';
import { defaultLogConfig, type LogConfig } from './log-config.ts';
import { canPostponeRoll, shouldRoll, type ActiveSegment, type Incoming } from './roll.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const now = 1000 * dayMs;
const config = { ...defaultLogConfig, segmentBytes: 1000, segmentMs: 2 * hourMs, segmentIndexBytes: 120 };
const active: ActiveSegment = {
  baseOffset: 10,
  sizeInBytes: 100,
  createdAt: now,
  firstTimestamp: now,
  jitterMs: 0,
  indexEntries: 0,
  timeIndexEntries: 0,
  producerCount: 0,
};
const incoming: Incoming = { sizeInBytes: 100, lastOffset: 20, maxTimestamp: now };

interface Situation {
  readonly active?: Partial<ActiveSegment>;
  readonly incoming?: Partial<Incoming>;
  readonly config?: Partial<LogConfig>;
}

function rolls(changes: Situation): boolean {
  const segment = { ...active, ...changes.active };
  return shouldRoll(segment, { ...incoming, ...changes.incoming }, { ...config, ...changes.config }, now);
}

/** The incoming batch is `ms` newer than the first one. */
const spanning = (ms: number, changes: Situation = {}): Situation => ({
  ...changes,
  active: { firstTimestamp: now - ms, ...changes.active },
});
const openFor = (ms: number, changes: Situation): Situation => ({
  ...changes,
  active: { createdAt: now - ms, ...changes.active },
});
const manyProducers = (retentionMs: number): Situation => ({
  active: { producerCount: 1000 },
  config: { retentionMs },
});
const compacted = (minCompactionLagMs: number, maxCompactionLagMs: number): Situation => ({
  config: { cleanupPolicy: ['compact'], segmentMs: 100 * dayMs, minCompactionLagMs, maxCompactionLagMs },
});

test.for<readonly [string, number, (value: number) => Situation]>([
  ['the relative offset of an index entry', 2 ** 31 - 1, (value) => ({ incoming: { lastOffset: 10 + value } })],
  ['segment.bytes', 1000, (bytes) => ({ incoming: { sizeInBytes: bytes - 100 } })],
  ['the offset index', 14, (indexEntries) => ({ active: { indexEntries } })],
  ['the time index, which reserves its last entry', 8, (timeIndexEntries) => ({ active: { timeIndexEntries } })],
  ['segment.ms', 2 * hourMs, spanning],
  ['segment.ms less the jitter', 2 * hourMs - 5, (ms) => spanning(ms, { active: { jitterMs: 5 } })],
  ['the age of a segment without timestamps', 2 * hourMs, (ms) => openFor(ms, { active: { firstTimestamp: -1 } })],
  ['the age, if the batch has no timestamp', 2 * hourMs, (ms) => openFor(ms, { incoming: { maxTimestamp: -1 } })],
  ['the age with a future timestamp', 2 * hourMs, (ms) => openFor(ms, { active: { firstTimestamp: now + 1 } })],
  ['the age with a far future timestamp', hourMs, (ms) => openFor(ms, { active: { firstTimestamp: now + dayMs } })],
  ['the span with a large snapshot', 7 * dayMs, (ms) => spanning(ms, manyProducers(-1))],
  ['the span with a large snapshot and retention.ms', dayMs, (ms) => spanning(ms, manyProducers(50 * dayMs))],
  ['segment.ms with a large snapshot and a short retention.ms', 2 * hourMs, (ms) => spanning(ms, manyProducers(0))],
  ['the age with a large snapshot', 2 * hourMs, (ms) => openFor(ms, spanning(dayMs, manyProducers(-1)))],
  ['the difference of the compaction lags', 700, (ms) => spanning(ms, compacted(300, 1000))],
  ['a tenth of equal compaction lags', 100, (ms) => spanning(ms, compacted(1000, 1000))],
  ['a day for long and equal compaction lags', dayMs, (ms) => spanning(ms, compacted(50 * dayMs, 50 * dayMs))],
])('a segment rolls just above its limit: %s', ([, limit, situationAt]) => {
  expect([rolls(situationAt(limit)), rolls(situationAt(limit + 1))]).toEqual([false, true]);
});

test.for<readonly [string, Situation]>([
  ['it is empty', { active: { sizeInBytes: 0 }, incoming: { sizeInBytes: 5000 } }],
  ['it is old, but its timestamps are close', openFor(dayMs, {})],
  ['a compaction lag passes without compaction', spanning(hourMs, { config: { maxCompactionLagMs: 1 } })],
])('a segment does not roll if %s', ([, situation]) => {
  expect(rolls(situation)).toBe(false);
});

test.for([
  { producerCount: 999, sizeInBytes: 100 },
  { producerCount: 1000, sizeInBytes: 1_000_000 },
])('the snapshot of $producerCount producers does not delay the roll of $sizeInBytes bytes', (segment) => {
  expect(rolls(spanning(dayMs, { active: segment, config: { segmentBytes: 2_000_000, retentionMs: -1 } }))).toBe(true);
});

test.for([
  { lastOffset: 10 + 2 ** 31 - 1, segmentCount: 2, canPostpone: true },
  { lastOffset: 10 + 2 ** 31, segmentCount: 2, canPostpone: false },
  { sizeInBytes: 2 ** 30 - 100, segmentCount: 2, canPostpone: true },
  { sizeInBytes: 2 ** 30 - 99, segmentCount: 2, canPostpone: false },
  { segmentCount: 1, canPostpone: false },
])('max.log.segments and a roll: %o', ({ segmentCount, canPostpone, ...batch }) => {
  expect(canPostponeRoll(active, { ...incoming, ...batch }, segmentCount)).toBe(canPostpone);
});
