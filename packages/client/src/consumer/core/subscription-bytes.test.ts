import { Chunks } from '@tidelog/base';
import { ConsumerProtocolSubscription } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { assignmentOf } from './assignment.ts';
import { noOwnedPartitions, encodeSubscription, decodeSubscription } from './subscription-bytes.ts';

const topics = ['a'];
const joining = { topics, rackId: null, ...noOwnedPartitions };
/** User data from Java's StickyAssignor: partitions 1 and 2 of topic `a`, generation 5. */
const userData = Buffer.from('0000000100016100000002000000010000000200000005', 'hex');
const had = assignmentOf([
  ['a', 1],
  ['a', 2],
]);

test("encodes the previous assignment like Java's StickyAssignor", () => {
  const bytes = encodeSubscription(joining, { owned: had, generationId: 5 });
  expect(ConsumerProtocolSubscription.decode(Chunks.of(bytes), 3, 2).userData).toEqual(userData);
  expect(decodeSubscription(bytes, true)).toEqual({ ...joining, owned: had, generationId: 5 });
  expect(decodeSubscription(bytes)).toEqual(joining);
});

test.each([
  ['version 0 user data has no generation', userData.subarray(0, -4), { owned: had, generationId: -1 }],
  ['missing user data means no previous assignment', null, noOwnedPartitions],
  ['malformed user data is ignored', Buffer.from([0, 0, 0, 9, 1]), noOwnedPartitions],
])('%s', (_, message, share) => {
  const body = ConsumerProtocolSubscription.encode({ topics, userData: message }, 0).toBuffer();
  expect(decodeSubscription(Buffer.concat([Buffer.from([0, 0]), body]), true)).toEqual({
    topics,
    rackId: null,
    ...share,
  });
});
