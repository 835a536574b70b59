import { expect, test } from 'vitest';
import { shareCluster } from '../testing/shared-cluster.ts';

const shared = shareCluster({ brokers: 3 });

test('describeMetadataQuorum lists the voters, and invalid voter changes are rejected', async () => {
  const { admin } = shared.kafka;
  const { leaderId, leaderEpoch, voters } = await admin.describeMetadataQuorum();
  expect(new Set(voters.map(({ nodeId }) => nodeId))).toEqual(new Set([1, 2, 3]));
  expect([voters.some(({ nodeId }) => nodeId === leaderId), leaderEpoch > 0]).toEqual([true, true]);
  expect(voters.find(({ nodeId }) => nodeId === leaderId)?.logEndOffset).toBeGreaterThan(0);
  const stranger = { nodeId: 9, directoryId: voters[0]?.directoryId ?? '' };
  await expect(admin.removeRaftVoter(stranger)).rejects.toThrow('Cannot remove controller 9 from the quorum');
  const listeners = [{ name: 'CONTROLLER', host: '127.0.0.1', port: 1 }];
  await expect(admin.addRaftVoter({ ...stranger, listeners })).rejects.toThrow('Cannot add controller 9 as a voter');
});

test('updateFeatures downgrades and upgrades feature levels atomically', async () => {
  const { admin } = shared.kafka;
  const feature = 'transaction.version';
  const before = (await admin.describeFeatures())[feature];
  expect(before).toMatchObject({ level: before?.highest });
  await expect(admin.updateFeatures({ [feature]: 1, nonsense: 1 }, { downgrade: 'safe' })).rejects.toThrow('nonsense');
  await admin.updateFeatures({ [feature]: 1 }, { downgrade: 'safe', validateOnly: true });
  const level = async () => (await admin.describeFeatures())[feature]?.level;
  expect(await level()).toBe(before?.level);
  await admin.updateFeatures({ [feature]: 1 }, { downgrade: 'safe' });
  await expect.poll(level).toBe(1);
  await admin.updateFeatures({ [feature]: 2 });
  await expect.poll(level).toBe(2);
});

test('unregisterBroker removes the registration of a stopped broker', async () => {
  const { admin } = shared.kafka;
  shared.servers.kill(3);
  await admin.unregisterBroker(3);
  await expect(admin.unregisterBroker(3)).rejects.toMatchObject({ code: 'BROKER_ID_NOT_REGISTERED' });
});
