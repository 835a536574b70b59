/**
 * Tests when `PartitionHistory` accepts that a record may have been deleted. The mutation tests cover its other checks.
 */
import { SeededRandom } from '@tidelog/core';
import { expect, test } from 'vitest';
import { pickSettings } from '../cluster/settings.ts';
import { SimCluster } from '../cluster/sim-cluster.ts';
import { wrap } from '../mutating.ts';
import { PartitionHistory } from './partition-history.ts';

interface Past {
  /** The acknowledged offsets by record name. `a.1` is the record with index 1 of producer `a`. */
  readonly acknowledged: Readonly<Record<string, number>>;
  readonly deletedEnd: number;
}

function historyOf({ acknowledged, deletedEnd }: Past): PartitionHistory {
  const random = new SeededRandom(1);
  const cluster = new SimCluster({ random, settings: pickSettings(random), onLine: () => undefined });
  wrap(cluster.replication, 'isReplicated', () => () => true);
  cluster.deletedRecords.allowBelow('load-0', deletedEnd);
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
