/**
 * Tests when `PartitionHistory` accepts that a record may have been deleted. The mutation tests cover its other checks.
 */
import { must, SeededRandom } from '@tidelog/base';
import { expect, test } from 'vitest';
import { pickSettings } from '../cluster/settings.ts';
import { SimCluster } from '../cluster/sim-cluster.ts';
import { wrap } from '../mutations/mutating.ts';
import { PartitionHistory } from './partition-history.ts';

interface Past {
  /** The acknowledged offsets by record name. `a.1` is the record with index 1 of producer `a`. */
  readonly acknowledged: Readonly<Record<string, number>>;
  readonly deletedEnd: number;
  /** The offset of a producer snapshot that a fault has destroyed. The local log starts at offset 8. */
  readonly lostSnapshot?: number;
  /** The node that is elected after node 1 has lost that snapshot. */
  readonly leader?: number;
}

function historyOf({ acknowledged, deletedEnd, lostSnapshot, leader }: Past): PartitionHistory {
  const random = new SeededRandom(1);
  const cluster = new SimCluster({ random, settings: pickSettings(random), onLine: () => undefined });
  wrap(cluster.replication, 'isReplicated', () => () => true);
  cluster.deletedRecords.allowBelow('load-0', deletedEnd);
  if (lostSnapshot !== undefined) {
    const volume = must(cluster.nodes[0]?.dataVolumes[0]);
    const pathOf = (offset: number): string => `/load-0/${String(offset).padStart(20, '0')}`;
    volume.withoutFaults(() => volume.disk.makeDirectory('/load-0'));
    volume.withoutFaults(() => volume.disk.replaceFile(`${pathOf(8)}.log`, Buffer.alloc(0)));
    cluster.deletedRecords.onDestroyed(1, volume, `${pathOf(lostSnapshot)}.snapshot`);
    wrap(cluster.views, 'ledEpoch', () => (_, nodeId) => (nodeId === leader ? 1 : -1));
  }
  const history = new PartitionHistory(cluster, 'load', 0);
  for (const producer of ['a', 'b']) {
    for (const index of [0, 1, 2]) history.onSent(`${producer}.${index}`, { producer, index, idempotent: true });
  }
  for (const [value, offset] of Object.entries(acknowledged)) history.onAcknowledged(value, offset);
  return history;
}

test.each<Past & { why: string; mayBe: boolean }>([
  { why: 'it is below the log start offset', acknowledged: { 'a.2': 7 }, deletedEnd: 8, mayBe: true },
  { why: 'it is at the log start offset', acknowledged: { 'a.2': 8 }, deletedEnd: 8, mayBe: false },
  { why: 'a deleted offset follows its predecessor', acknowledged: { 'a.1': 6 }, deletedEnd: 8, mayBe: true },
  { why: 'its predecessor has the last deleted offset', acknowledged: { 'a.1': 7 }, deletedEnd: 8, mayBe: false },
  {
    why: 'another producer has the last deleted offset',
    acknowledged: { 'a.1': 6, 'b.0': 7 },
    deletedEnd: 8,
    mayBe: false,
  },
  {
    why: 'its predecessor needs the last deleted offset',
    acknowledged: { 'a.0': 6 },
    deletedEnd: 8,
    mayBe: false,
  },
  { why: 'nothing is deleted', acknowledged: {}, deletedEnd: 0, mayBe: false },
])('a record may be deleted when $why: $mayBe', ({ mayBe, ...past }) => {
  expect(historyOf(past).mayBeDeleted('a.2')).toBe(mayBe);
});

test.each<Past & { why: string; is: boolean }>([
  { why: 'an earlier record follows a deleted one', acknowledged: { 'a.1': 7, 'a.0': 9 }, deletedEnd: 8, is: true },
  { why: 'an earlier record follows a retained one', acknowledged: { 'a.1': 8, 'a.0': 9 }, deletedEnd: 8, is: false },
  { why: 'the deleted records are in order', acknowledged: { 'a.1': 7, 'a.0': 6 }, deletedEnd: 8, is: false },
  { why: 'another producer follows a deleted record', acknowledged: { 'a.1': 7, 'b.0': 9 }, deletedEnd: 8, is: false },
  { why: 'no client has observed the predecessor', acknowledged: { 'a.0': 6 }, deletedEnd: 8, is: false },
])('a sequence is rewound when $why: $is', ({ is, ...past }) => {
  expect(historyOf(past).followsRewoundSequence('a.2')).toBe(is);
});

test('a lost snapshot excuses only the duplicates that the local log cannot reveal, and no loss', () => {
  const check =
    (lostSnapshot: number, original: number, stored = [original, 20], leader = 1) =>
    () =>
      historyOf({ acknowledged: { 'a.0': original }, deletedEnd: 0, lostSnapshot, leader }).check(
        new Map(stored.map((offset) => [offset, 'a.0'])),
      );
  expect(check(8, 7)).not.toThrow();
  expect(check(8, 8)).toThrow('is at 8 and 20');
  expect(check(9, 7)).toThrow('is at 7 and 20');
  expect(check(8, 7, [7, 20], 2)).toThrow('is at 7 and 20');
  expect(check(8, 7, [7, 20, 21])).toThrow('is at 7 and 20 and 21');
  expect(check(8, 7, [])).toThrow('is not in the log');
});
