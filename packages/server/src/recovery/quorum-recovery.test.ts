import { expect, test } from 'vitest';
import { StorageError } from '../storage/storage.ts';
import { config, emptyNode } from '../testing/empty-node.ts';
import { planQuorumRecovery, recoverQuorum, type QuorumRecoveryOptions } from './quorum-recovery.ts';

/** Returns a stopped voter whose metadata has the brokers 1 to 4. The voters are 1 to 3. */
async function stoppedVoter() {
  const node = await emptyNode();
  await node.restore({ brokers: [1, 2, 3, 4] });
  const options: QuorumRecoveryOptions = { world: node.world, config, keptVoters: [], isRestored: false };
  return { ...node, options };
}

test.for([
  { keptVoters: [], isRestored: false, lostVoters: [2, 3] },
  { keptVoters: [{ nodeId: 3 }], isRestored: false, lostVoters: [2] },
  { keptVoters: [], isRestored: true, lostVoters: [] },
])('the other voters count as lost unless they are kept or restored: %j', async ({ lostVoters, ...changes }) => {
  const { options } = await stoppedVoter();
  expect(planQuorumRecovery({ ...options, ...changes }).lostVoters).toEqual(lostVoters);
});

test.for([
  ['a kept node that is no voter', { keptVoters: [{ nodeId: 4 }] }],
  ['an unknown lost broker', { lostBrokers: [5] }],
  ['a voter that is both kept and lost', { keptVoters: [{ nodeId: 2 }], lostBrokers: [2] }],
  ['this node as a lost broker', { lostBrokers: [1] }],
] as const)('a recovery rejects %s', async ([, changes]) => {
  const { options } = await stoppedVoter();
  expect(() => planQuorumRecovery({ ...options, ...changes })).toThrow(StorageError);
});

test('a node without metadata cannot recover the quorum', async () => {
  const { world } = await emptyNode();
  expect(() => planQuorumRecovery({ world, config, keptVoters: [], isRestored: false })).toThrow(StorageError);
});

test('a recovery durably skips the producer IDs that the lost voters may have assigned', async () => {
  const { world, disk, options, readMetadata } = await stoppedVoter();
  const before = readMetadata();
  await world.run(recoverQuorum(options));
  disk.crash(world.random);
  expect(readMetadata().nextProducerId).toBeGreaterThan(before.nextProducerId);
});
