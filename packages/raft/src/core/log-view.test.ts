import { expect, test } from 'vitest';
import { batchAt, tenRecords, votersOf } from '../testing/scripted-member.ts';
import { LogView } from './log-view.ts';

function logFrom(startOffset: number): LogView {
  const log = new LogView(tenRecords);
  if (startOffset > 0) log.addSnapshot({ offset: startOffset, epoch: startOffset > 5 ? 3 : 1 });
  log.cleanedTo(startOffset);
  return log;
}

test.each([
  [0, 0, 0, 'valid'],
  [0, 0, 1, 'valid'],
  [0, 5, 1, 'valid'],
  [0, 10, 3, 'valid'],
  [0, 6, 1, 'diverging 5@1'],
  [0, 4, 2, 'diverging 5@1'],
  [0, 11, 3, 'diverging 10@3'],
  [0, 8, 4, 'diverging 10@3'],
  [3, 4, 1, 'valid'],
  [3, 6, 1, 'diverging 5@1'],
  [5, 4, 1, 'snapshot'],
  [5, 5, 1, 'valid'],
  [5, 5, 3, 'snapshot'],
  [5, 6, 1, 'diverging 5@1'],
  [5, 6, 3, 'valid'],
  [7, 7, 3, 'valid'],
  [7, 8, 1, 'snapshot'],
])('if the log starts at %i, a fetch at %i@%i is: %s', (startOffset, offset, epoch, expected) => {
  const position = logFrom(startOffset).positionOf({ offset, epoch });
  expect(position.kind === 'diverging' ? `diverging ${position.end.offset}@${position.end.epoch}` : position.kind).toBe(
    expected,
  );
});

test.each([
  [8, 3, 8],
  [12, 3, 10],
  [3, 1, 3],
  [8, 1, 5],
  [3, 2, 5],
  [8, 2, 5],
  [0, 0, 0],
])("if the leader's epoch ends at %i@%i, the follower truncates to %i", (offset, epoch, point) => {
  expect(logFrom(0).truncationPoint({ offset, epoch })).toBe(point);
});

test('a truncation reverts the offsets, the epoch, the voters and kraft.version', () => {
  const log = logFrom(0);
  log.append(batchAt(10, 4, [{ kind: 'kraftVersion', offset: 10, version: 2 }]));
  log.append(batchAt(11, 5, [{ kind: 'voters', offset: 11, voters: votersOf([1, 2]) }]));
  const truncatedTo = (offset: number): string => {
    log.truncateTo(offset);
    const { endOffset, lastEpoch, readableOffset, syncedOffset, voters, kraftVersion } = log;
    const offsets = `${endOffset}@${lastEpoch} written=${readableOffset} synced=${syncedOffset}`;
    return `${offsets} voters=${voters.size} v${kraftVersion}`;
  };
  expect([13, 11, 10, 5].map(truncatedTo)).toEqual([
    '12@5 written=10 synced=10 voters=2 v2',
    '11@4 written=10 synced=10 voters=3 v2',
    '10@3 written=10 synced=10 voters=3 v1',
    '5@1 written=5 synced=5 voters=3 v1',
  ]);
});

test('a snapshot replaces the whole log, and is committed', () => {
  const log = logFrom(5);
  const id = { offset: 20, epoch: 4 };
  const state = { voters: votersOf([1, 2]), kraftVersion: 0 };
  log.restartAt(id, state);
  expect([log.startOffset, log.highWatermark, log.syncedOffset, log.readableOffset, log.endOffset]).toEqual([
    20, 20, 20, 20, 20,
  ]);
  expect(log).toMatchObject({ ...state, lastEpoch: 4, snapshots: [id] });
  expect([log.voterSets.latest.offset, log.kraftVersions.latest.offset]).toEqual([19, 19]);
  expect(() => log.append(batchAt(20, 3))).toThrow('base epoch');
  log.append(batchAt(20, 4));
  log.truncateTo(20);
  expect(log.lastEpoch).toBe(4);
});

test('retention keeps the later snapshots in order, and never lowers the log start offset', () => {
  const log = logFrom(5);
  for (const offset of [9, 7, 9]) log.addSnapshot({ offset, epoch: 3 });
  log.cleanedTo(7);
  log.cleanedTo(5);
  expect(log.snapshots.map(({ offset }) => offset)).toEqual([7, 9]);
  expect(log.position).toEqual({ logStartOffset: 7, highWatermark: -1 });
});

test.each<[string, () => void]>([
  ['the log end offset', () => logFrom(0).append(batchAt(11, 3))],
  ['the latest epoch', () => logFrom(0).append(batchAt(10, 2))],
  ['the log start offset', () => logFrom(5).truncateTo(4)],
  ['the high watermark', () => new LogView({ ...tenRecords, snapshots: [{ offset: 5, epoch: 1 }] }).truncateTo(4)],
])('a change that contradicts %s fails an assertion', (invariant, change) => {
  expect(change).toThrow(invariant);
});

test.each([3, 5, 7])('a log that starts at %i has no records of an epoch before its first one', (startOffset) => {
  expect(logFrom(startOffset).truncationPoint({ offset: 9, epoch: 0 })).toBe(startOffset);
});
