/** The workloads that docs/operate/configuration.md promises for the default limits of a broker with a 1 GiB heap. */
import { testSettings } from '@tidelog/config/testing';
import { limitWarningRatio } from '@tidelog/base';
import { expect, test } from 'vitest';
import { groupBytes } from './group/core/group-limits.ts';
import { assignmentBytes, memberBytes } from './group/core/member-bytes.ts';
import { commitOffset } from './testing/classic-members.ts';
import { GroupHarness } from './testing/group-harness.ts';
import { partitionsBytes, transactionalIdBytes } from './transaction/core/transaction.ts';

const name = 'n'.repeat(40);
const partitions = Array.from({ length: 50 }, (_, partition) => partition);
/** A Java consumer with its two default assignors and about five topics. */
const protocols = ['range', 'cooperative-sticky'].map((assignor) => ({ name: assignor, metadata: Buffer.alloc(256) }));
const consumerBytes =
  memberBytes({ memberId: name + name, clientId: name, protocols }) + assignmentBytes(Buffer.alloc(256));

function bytesPerOffset(): number {
  const harness = new GroupHarness();
  harness.createTopic('t', partitions.length);
  for (const partition of partitions) {
    commitOffset(harness, { groupId: name, memberId: '', generationId: -1, offset: 1, partition });
  }
  return harness.core.offsets.bytes / partitions.length;
}

test.each([
  ['groups', 30_000, groupBytes(name)],
  ['group_members', 20_000, consumerBytes],
  ['committed_offsets', 500_000, bytesPerOffset()],
  ['transactional_ids', 150_000, transactionalIdBytes(name)],
  ['transaction_partitions', 20_000, partitionsBytes(new Map([[name, partitions]]))],
] as const)('the default budget for %s holds %d without a warning', (kind, count, bytesEach) => {
  expect(bytesEach).toBeGreaterThan(0);
  expect(
    (count * bytesEach) /
      testSettings({}, 2 ** 30)
        .stateLimit(kind)
        .max(),
  ).toBeLessThan(limitWarningRatio);
});
