import { expect, test } from 'vitest';
import { embeddedAssignment, embeddedSubscription } from './consumer-protocol-codec.ts';

const subscription = { topics: ['orders'], rackId: 'a' };

test('a message of a future version is decoded as the newest known version', () => {
  const bytes = Buffer.concat([embeddedSubscription.encode(subscription), Buffer.from('a future field')]);
  bytes.writeInt16BE(99);
  expect(embeddedSubscription.decode(bytes)).toMatchObject(subscription);
});

test('an unknown version is encoded as the nearest known version', () => {
  const versionOf = (version: number): number =>
    embeddedAssignment.encode({ assignedPartitions: [] }, version).readInt16BE(0);
  expect([-1, 1, 99].map(versionOf)).toEqual([0, 1, 3]);
});

test('a message that lacks the fields of its declared version can be decoded as version 0', () => {
  const bytes = embeddedSubscription.encode({ topics: ['orders'] }, 0);
  bytes.writeInt16BE(1);
  expect(embeddedSubscription.decode(bytes)).toBeUndefined();
  expect(embeddedSubscription.decode(bytes, { newest: 0 })?.topics).toEqual(['orders']);
});

test.each(['', '00', 'ffff00000000ffffffff', '000000000005'])('the malformed message "%s" is not decoded', (hex) => {
  expect(embeddedAssignment.decode(Buffer.from(hex, 'hex'))).toBeUndefined();
});
