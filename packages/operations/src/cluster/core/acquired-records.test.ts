import { expect, test } from 'vitest';
import { maxReportedItems } from '../../health/core/node-report.ts';
import { acquiredRecords, type ShareReport } from './acquired-records.ts';

const topic = { name: 'jobs', partitions: [0, 1].map((partition) => ({ partition, leaderId: partition + 1 })) };
const entry = (groupId: string, partition: string, acquired: number) => ({
  groupId,
  partition,
  acquired,
  archiving: 0,
});
const first = { nodeId: 1, sharePartitions: [entry('g', 'jobs-0', 3), entry('other', 'jobs-0', 50)] };
const full = Array.from({ length: maxReportedItems }, (_, index) => entry('other', `other-${index}`, 1));

test.each<[string, ShareReport[], number | undefined]>([
  ['both leaders report', [first, { nodeId: 2, sharePartitions: [entry('g', 'jobs-1', 4)] }], 7],
  ['a leader reports no activity', [first, { nodeId: 2, sharePartitions: [] }], 3],
  ['a leader does not report', [first], undefined],
  ['a leader has a version without share groups', [first, { nodeId: 2 }], undefined],
  ['the report of a leader is truncated', [first, { nodeId: 2, sharePartitions: full }], undefined],
])('the count of acquired records if %s', (_, reports, expected) => {
  expect(acquiredRecords('g', topic, reports)).toBe(expected);
});
