import { expect, test } from 'vitest';
import { idOf } from '../../testing/group-harness.ts';
import { newMember, subscriptionOf } from './consumer/consumer-member.ts';
import { decodeGroupRecord, encodeGroupRecord } from './group-record-codec.ts';
import type { GroupRecord } from './group-records.ts';

const groupId = 'g';
const memberId = 'm';
const assignedAt = (partition: number, epoch: number) => new Map([[idOf('t'), new Map([[partition, epoch]])]]);
const classic = { sessionTimeoutMs: 9, supportedProtocols: [{ name: 'range', metadata: Buffer.from('metadata') }] };
const epochs = { memberEpoch: 5, previousMemberEpoch: 4, state: 1 };

test.each<GroupRecord>([
  { type: 'groupEpoch', groupId, value: { epoch: 3, metadataHash: 7 } },
  { type: 'member', groupId, memberId, value: { ...subscriptionOf(newMember('')), subscribedTopicNames: ['t'] } },
  { type: 'member', groupId, memberId, value: { ...subscriptionOf(newMember('')), classic } },
  { type: 'targetEpoch', groupId, value: { epoch: 3, timestamp: 7 } },
  { type: 'targetMember', groupId, memberId, value: new Map([[idOf('t'), new Set([0, 2])]]) },
  {
    type: 'current',
    groupId,
    memberId,
    value: { ...epochs, assigned: assignedAt(0, 2), pendingRevocation: assignedAt(1, 3) },
  },
  { type: 'regex', groupId, regex: 't.*', value: { topics: ['t'], version: 3, timestamp: 7 } },
])('a $type record and its tombstone have the same key, and decode as they were written', (record) => {
  const tombstone = { ...record, value: null };
  const { key, value } = encodeGroupRecord(record);
  expect(decodeGroupRecord(key, value)).toEqual(record);
  expect(encodeGroupRecord(tombstone)).toEqual({ key, value: null });
  expect(decodeGroupRecord(key, null)).toEqual(tombstone);
});
