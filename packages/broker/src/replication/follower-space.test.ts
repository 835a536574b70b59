import type { World } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { expect, test } from 'vitest';
import { FollowerSpace } from './follower-space.ts';
import type { Replica } from './replica.ts';

test("a leader ignores a follower's old report of its spare space", () => {
  let now = 0;
  const directoryId = 'DDDDDDDDDDDDDDDDDDDDDQ';
  const image = {
    cluster: { broker: () => ({ logDirs: [directoryId] }) },
    topics: { partition: () => ({ replicas: [1, 2], directories: [directoryId, directoryId] }) },
  } as unknown as MetadataImage;
  const core = { leader: { effectiveMinInsyncReplicas: 2 } };
  const replica = { localId: 1, inSyncReplicas: [1, 2], core, log: { spareBytes: 500 } } as unknown as Replica;
  const space = new FollowerSpace({ monotonic: () => now } as World['clock'], () => image);
  space.onReported(2, [{ directoryId, bytes: 0 }]);
  expect(space.spareBytesOf(replica)).toBe(0);
  now = 11_000;
  expect(space.spareBytesOf(replica)).toBe(500);
});
