import { describe, expect, test } from 'vitest';
import { assertLoaded, planLoad, planRepair, planSegment, type LogCheckpoints, type Scan } from './load-plan.ts';
import { offsetName } from '../segment-names.ts';

type Given = Partial<LogCheckpoints> & { readonly isRaftLog?: boolean; readonly isPrunedLocally?: boolean };

/** The tests write file names without their leading zeros. */
const namesOf = (text: string) => text.split(' ').map((name) => name.replace(/^\d+/, (base) => offsetName(+base)));
const checkpointsOf = (given: Given) => ({
  clean: false,
  recoveryPoint: 10,
  logStartOffset: 0,
  highWatermark: 9,
  ...given,
});
const load = (listing: string, given: Given = {}) =>
  planLoad(namesOf(listing), checkpointsOf(given), { isRaftLog: false, isPrunedLocally: false, ...given });

/** `ranges` has the offsets that each segment has, such as `0-4 8-12`. */
function scanOf(ranges: string, kind: Scan['kind'] = 'recovered'): Scan {
  const segments = ranges.split(' ').map((range) => {
    const [baseOffset = 0, nextOffset = 0] = range.split('-').map(Number);
    return { baseOffset, nextOffset };
  });
  return { kind, end: segments.at(-1)?.nextOffset ?? 0, segments };
}

const repair = (listing: string, scan: Scan, given: Given = {}) =>
  planRepair(load(listing, given), scan, checkpointsOf(given));

describe('planLoad', () => {
  test('an intact log keeps all files, and starts with its checkpointed offsets', () => {
    expect(load('8.log 0.log 0.index 0.txnindex 8.index 8.snapshot 12.snapshot 5.txt local-start.0 other')).toEqual({
      segments: [
        { baseOffset: 0, hasTxnIndex: true },
        { baseOffset: 8, hasTxnIndex: false },
      ],
      firstOffset: 0,
      snapshots: new Set([8, 12]),
      leftovers: [],
      orphans: [],
      markerFiles: ['local-start.0'],
      markers: expect.objectContaining({ localStart: 0, lostSegments: [] }),
      deletedBelow: 0,
      offsets: { start: 0, localStart: 0, highWatermark: 9, end: 10, recoveryPoint: 10 },
      recoverFrom: 10,
      lostOffsets: [],
    });
  });

  test('indexes without a segment are leftovers at either end, and prove a loss in between', () => {
    const listing = '0.index 2.log 3.log 4.summary 8.log 12.timeindex local-start.2';
    expect(load(listing)).toMatchObject({
      leftovers: namesOf('0.index 12.timeindex'),
      orphans: namesOf('4.summary'),
      lostOffsets: [4],
    });
    expect(load(listing, { isRaftLog: true }).lostOffsets).toEqual([]);
  });

  test.for<readonly [string, string, Given, number | undefined]>([
    ['the start marker is lower', '4.log local-start.2', {}, 2],
    ['the start marker is lost too', '4.log', {}, 0],
    ['DeleteRecords has passed a part', '4.log local-start.0', { logStartOffset: 3 }, 3],
    ['a summary shows that Tidelog wrote it', '4.log 4.summary', { recoveryPoint: undefined }, 0],
    ['it prunes itself, but was shut down cleanly', '4.log', { isPrunedLocally: true, clean: true }, 0],
    ['retention has moved the start marker', '4.log local-start.4', {}, undefined],
    ['the checkpoint has that start', '4.log local-start.0', { logStartOffset: 4 }, undefined],
    ['Kafka wrote it', '4.log 4.index', { recoveryPoint: undefined }, undefined],
    ['it is a Raft log', '4.log', { isRaftLog: true }, undefined],
    ['it prunes itself and has crashed', '4.log', { isPrunedLocally: true }, undefined],
  ])('the lost start of a log that begins at offset 4, if %s', ([, listing, given, from]) => {
    const { markers, lostOffsets } = load(listing, given);
    expect(markers.lostSegments).toEqual(from === undefined ? [] : [{ from, to: 4 }]);
    expect(lostOffsets).toEqual(from === undefined ? [] : [from]);
  });

  test('below a remote marker, a lost start is only noted in the start marker', () => {
    expect(load('4.log remote-log.0', { logStartOffset: 1 })).toMatchObject({
      markers: { localStart: 1, lostSegments: [] },
      offsets: { start: 1, localStart: 4 },
    });
    expect(load('4.log local-start.2', { logStartOffset: 3 })).toMatchObject({
      markers: { localStart: 2 },
      offsets: { start: 4, localStart: 4 },
    });
  });

  test('a log without segments continues after its checkpointed offsets', () => {
    expect(load('0.index 12.index')).toMatchObject({
      segments: [],
      firstOffset: 10,
      leftovers: namesOf('0.index 12.index'),
      markers: { lostSegments: [{ from: 0, to: 10 }] },
      offsets: { localStart: 10, highWatermark: 10, end: 10 },
    });
    expect(load('0.index', { logStartOffset: 12 }).firstOffset).toBe(12);
  });

  test.for([
    { logStartOffset: 5, recoveryPoint: 6, recoverFrom: 6 },
    { logStartOffset: 6, recoveryPoint: 6, recoverFrom: 4 },
    { logStartOffset: 9, recoveryPoint: 8, recoverFrom: 8 },
    { logStartOffset: 0, recoveryPoint: 1, recoverFrom: 2 },
  ])('recovery starts at a batch: %o', ({ recoverFrom, ...given }) => {
    expect(load('2.log 4.log 8.log local-start.2', given).recoverFrom).toBe(recoverFrom);
  });

  test.for([
    ['6.log local-start.6 lost-segment.2-4', 4],
    ['4.log local-start.4 lost-segment.2-4', 1],
    ['6.log local-start.6 lost-segment.2-4 remote-log.0', 1],
  ] as const)('a loss has expired once retention has deleted the segment after it: %s', ([listing, deletedBelow]) => {
    expect(load(listing, { logStartOffset: 1 }).deletedBelow).toBe(deletedBelow);
  });
});

describe('planSegment', () => {
  const next = { baseOffset: 12, followsLoss: false };
  const invalid = { hasMoreBytes: true, problem: 'invalid CRC' };

  test.for([
    ['ends where the next begins', { end: 12, next }, 'continue'],
    ['is the last and ends at the recovery point', { end: 10 }, 'continue'],
    ['is the last and ends below the recovery point', { end: 9 }, 'stop'],
    ['has an invalid batch below the recovery point', { end: 9, next, ...invalid }, 'stop'],
    ['has an invalid batch at the recovery point', { end: 10, ...invalid }, 'truncate'],
    ['precedes a gap at the recovery point', { end: 10, next }, 'truncate'],
    ['precedes a gap below the recovery point', { end: 9, next }, 'continue'],
    ['precedes a lost file', { end: 10, next: { ...next, followsLoss: true } }, 'continue'],
  ] as const)('a segment that %s', ([, found, kind]) => {
    const scanned = { hasMoreBytes: false, problem: undefined, next: undefined, ...found };
    expect(planSegment(scanned, { recoverFrom: 10, recoveryPoint: 10 }).kind).toBe(kind);
  });
});

describe('planRepair', () => {
  test('only a clean shutdown raises the recovery point', () => {
    const offsets = { start: 0, localStart: 0, highWatermark: 9, end: 12 };
    expect(repair('0.log', scanOf('0-12')).offsets).toEqual({ ...offsets, recoveryPoint: 10 });
    expect(repair('0.log', scanOf('0-12', 'clean')).offsets).toEqual({ ...offsets, recoveryPoint: 12 });
  });

  test('a log that ends below its high watermark has lost committed records', () => {
    expect(repair('0.log', scanOf('0-9')).lostEnd).toBeUndefined();
    expect(repair('0.log', scanOf('0-7'))).toMatchObject({
      offsets: { highWatermark: 7, recoveryPoint: 7 },
      lostEnd: { from: 7, to: 9 },
    });
  });

  test('the segments are deleted only if they end below the log start offset', () => {
    const listing = '0.log 2.index 4.log local-start.0 lost-segment.1-2';
    expect(repair(listing, scanOf('0-1 4-6'), { logStartOffset: 6 })).toMatchObject({
      segments: 'keep',
      markers: { localStart: 0 },
    });
    expect(repair(listing, scanOf('0-1 4-6'), { logStartOffset: 7 })).toMatchObject({
      segments: 'restart',
      offsets: { localStart: 7, end: 7 },
      markers: { localStart: undefined, lostSegments: [] },
    });
  });

  test.for<readonly [string, string, number, string]>([
    ['is a hole', '0.log 8.log', 0, '4-8'],
    ['is recorded once', '0.log 8.log lost-segment.4-8 lost-segment.1-2', 0, '4-8 1-2'],
    ['is recorded beside a shorter one', '0.log 8.log lost-segment.4-7 lost-segment.5-8', 0, '4-7 5-8 4-8'],
    ['does not count below the log start offset', '0.log 8.log', 8, ''],
    ['replaces its orphans even there', '0.log 4.index 8.log', 8, '4-8'],
  ])('a gap between two segments %s', ([, listing, logStartOffset, lost]) => {
    const { markers } = repair(listing, scanOf('0-4 8-12'), { logStartOffset });
    expect(markers.lostSegments.map(({ from, to }) => `${from}-${to}`).join(' ')).toBe(lost);
  });

  test('adjacent segments have no hole', () => {
    expect(repair('0.log 4.log', scanOf('0-4 4-12')).markers.lostSegments).toEqual([]);
  });

  test('the marker of an expired loss is removed', () => {
    expect(repair('6.log local-start.6 lost-segment.2-4', scanOf('6-12')).markers.lostSegments).toEqual([]);
  });

  test('after the loss of all segments, a hole replaces the start marker', () => {
    const { markers } = repair('local-start.2', scanOf('10-10'));
    expect(markers).toMatchObject({ localStart: undefined, lostSegments: [{ from: 2, to: 10 }] });
  });
});

describe('assertLoaded', () => {
  const loaded = repair('2.log 8.log local-start.2 lost-segment.0-1', scanOf('2-5 8-12'), { logStartOffset: 3 });

  test.for(['2-12', '3-12', '2-5 8-12', '0-1 3-12'])('accepts the segments %s', (ranges) => {
    expect(() => assertLoaded(loaded, scanOf(ranges))).not.toThrow();
  });

  test.for([
    ['4-12', 'starts before its first segment'],
    ['2-11', 'does not end with its last segment'],
    ['2-4 8-12', 'lacks offsets 4 to 7'],
    ['2-5 9-12', 'lacks offsets 5 to 8'],
  ] as const)('rejects the segments %s', ([ranges, message]) => {
    expect(() => assertLoaded(loaded, scanOf(ranges))).toThrow(message);
  });

  test('rejects remote-only records without a remote marker', () => {
    const remote = { ...loaded, offsets: { ...loaded.offsets, start: 0 } };
    expect(() => assertLoaded(remote, scanOf('2-12'))).toThrow('remote-only');
    assertLoaded({ ...remote, markers: { ...remote.markers, remoteLog: 0 } }, scanOf('2-12'));
  });
});
