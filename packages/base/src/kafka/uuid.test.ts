import { expect, test } from 'vitest';
import { NodeRandom } from '../node/node-timers.ts';
import { metadataTopicId, randomUuid, uuidFromBytes, writeUuid, zeroUuid } from './uuid.ts';

test('a UUID round-trips through writeUuid and uuidFromBytes', () => {
  const random = new NodeRandom();
  const out = Buffer.alloc(18, 0xee);
  for (const uuid of [zeroUuid, metadataTopicId, ...Array.from({ length: 1000 }, () => randomUuid(random))]) {
    expect(writeUuid(uuid, out, 1)).toBe(true);
    expect(uuidFromBytes(out, 1)).toBe(uuid);
  }
  expect([out[0], out[17]]).toEqual([0xee, 0xee]);
});

test.each(['', 'short', `${zeroUuid}A`, `!${zeroUuid.slice(1)}`, `${zeroUuid.slice(1)}!`, `${zeroUuid.slice(1)}é`])(
  'writeUuid rejects the invalid UUID "%s"',
  (text) => {
    expect(writeUuid(text, Buffer.alloc(16), 0)).toBe(false);
  },
);
