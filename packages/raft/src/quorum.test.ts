import { MemoryDisk, must } from '@tidelog/base';
import { describe, expect, test } from 'vitest';
import { formatMetadataDirectory } from './storage/format.ts';
import { dirId, longTimeouts, Quorum, shortTimeouts, staticVoters, type Member } from './testing/test-quorum.ts';

test('three voters elect a leader, replicate, and fail over without waiting for a timeout', async () => {
  const quorum = new Quorum(staticVoters(1, 2, 3), longTimeouts);
  await Promise.all([quorum.open(1), quorum.open(2), quorum.open(3)]);
  const observer = await quorum.open(4, new MemoryDisk(), { canBeVoter: false });
  const first = await quorum.leader();
  first.fixture.node.append([Buffer.from('a')], { epoch: first.epoch });
  await quorum.replicatedToAll('a');
  expect(observer.fixture.node.state()).toMatchObject({ role: 'follower', isVoter: false, leaderId: first.id });

  await quorum.kill(must(quorum.members.get(first.id)));
  const second = await quorum.leader(first.epoch);
  second.fixture.node.append([Buffer.from('b')], { epoch: second.epoch });
  await quorum.replicatedToAll('b');
  await quorum.open(first.id, first.world.disk);
  await quorum.replicatedToAll('b');
  expect(quorum.members.get(first.id)?.recorder.values).toEqual(['a', 'b']);
});

test('a restarted follower does not confirm its last known leader while that leader is down', async () => {
  const quorum = new Quorum(staticVoters(1, 2, 3), longTimeouts);
  const members = await Promise.all([quorum.open(1), quorum.open(2), quorum.open(3)]);
  const leader = await quorum.leader();
  leader.fixture.node.append([Buffer.from('a')], { epoch: leader.epoch });
  await quorum.replicatedToAll('a');
  for (const { fixture } of members) expect(fixture.node.state().isLeaderConfirmed).toBe(true);

  for (const member of members) await quorum.kill(member);
  const { id, world } = must(members.find((member) => member.id !== leader.id));
  const { fixture } = await quorum.open(id, world.disk);
  expect(fixture.node.state()).toMatchObject({ role: 'follower', leaderId: leader.id, isLeaderConfirmed: false });
});

test('a leader that shuts down hands over leadership immediately', async () => {
  const quorum = new Quorum(staticVoters(1, 2, 3), longTimeouts);
  await Promise.all([quorum.open(1), quorum.open(2), quorum.open(3)]);
  const first = await quorum.leader();
  first.fixture.node.append([Buffer.from('a')], { epoch: first.epoch });
  await quorum.replicatedToAll('a');
  await quorum.stop(first);
  const second = await quorum.leader(first.epoch);
  expect(second.epoch).toBe(first.epoch + 1);
});

test('members that shut down together do not wait for a request timeout', async () => {
  const quorum = new Quorum(staticVoters(1, 2, 3), longTimeouts);
  const members = await Promise.all([quorum.open(1), quorum.open(2), quorum.open(3)]);
  const { fixture, epoch } = await quorum.leader();
  fixture.node.append([Buffer.from('a')], { epoch });
  await quorum.resultOf(Promise.all(members.map((member) => member.fixture.close())));
  expect(members.flatMap((member) => member.fixture.failures)).toEqual([]);
});

describe.each(['static', 'dynamic'])('while a %s quorum migrates to another controller listener', (kind) => {
  const portOf = (id: number, listenerName: string): number => (listenerName === 'SECURE' ? 9190 : 9090) + id;
  const endpointOn = (id: number) => (name: string) => ({ name, host: 'localhost', port: portOf(id, name) });
  const voters = [1, 2, 3].map((id) => {
    return { id, directoryId: dirId(id), endpoints: ['CONTROLLER', 'SECURE'].map(endpointOn(id)) };
  });

  /** Opens a member that connects to its peers on `listenerName`. Voters accept connections on both listeners. */
  async function open(quorum: Quorum, id: number, listenerName: string): Promise<Member> {
    const world = quorum.worldOf(id);
    const addresses = voters.map((voter) => ({
      id: voter.id,
      host: 'localhost',
      port: portOf(voter.id, listenerName),
    }));
    const isVoter = id <= 3;
    if (kind === 'dynamic' && isVoter) {
      const metadataDir = '/a/__cluster_metadata-0';
      await formatMetadataDirectory({ world, metadataDir, voters, isDynamic: true, records: [] });
    }
    const member = await quorum.open(id, world.disk, {
      canBeVoter: isVoter,
      listenerName,
      listeners: voters.find((voter) => voter.id === id)?.endpoints ?? [],
      voters: kind === 'static' ? { kind: 'static', voters: addresses } : { kind: 'bootstrap', servers: addresses },
    });
    quorum.transport.nodes.set(portOf(id, 'SECURE'), member.fixture.node);
    quorum.transport.listenerNames.set(portOf(id, 'SECURE'), 'SECURE');
    return member;
  }

  test.each([
    { first: 'CONTROLLER', second: 'SECURE' },
    { first: 'SECURE', second: 'CONTROLLER' },
  ])('a controller and a broker on $second discover a leader that uses $first', async ({ first, second }) => {
    const quorum = new Quorum(staticVoters(), { ...longTimeouts, majorityBootstrap: true });
    await Promise.all([open(quorum, 1, first), open(quorum, 2, first)]);
    const { fixture, epoch, id } = await quorum.leader();
    const others = await Promise.all([open(quorum, 3, second), open(quorum, 4, second)]);
    fixture.node.append([Buffer.from('a')], { epoch });
    await quorum.replicatedToAll('a');
    for (const other of others) {
      expect(other.fixture.node.leaderEndpoint()).toEqual({ nodeId: id, host: 'localhost', port: portOf(id, second) });
    }
  });
});

test('a follower with a full disk backs off, then catches up when space is available', async () => {
  const quorum = new Quorum(staticVoters(1, 2, 3), { ...shortTimeouts, majorityBootstrap: true });
  await Promise.all([quorum.open(1), quorum.open(2)]);
  const { fixture, epoch } = await quorum.leader();
  fixture.node.append([Buffer.from('a')], { epoch });
  await quorum.replicatedToAll('a');
  let isFull = true;
  let failedWrites = 0;
  const disk = new MemoryDisk();
  disk.fault = (operation, path) => {
    if (!isFull || operation !== 'write' || !path.endsWith('.log')) return undefined;
    failedWrites++;
    return 'ENOSPC';
  };
  // The other two voters have already committed the records that this follower fetches.
  const follower = await quorum.open(3, disk);
  await quorum.until(() => failedWrites > 0);
  await quorum.time.advance(300);
  expect(failedWrites).toBeLessThan(5);
  isFull = false;
  await quorum.replicatedToAll('a');
  expect(follower.fixture.failures).toEqual([]);
});

test('a new voter joins a dynamic quorum from a snapshot, and the original voter is removed', async () => {
  const quorum = new Quorum({
    kind: 'bootstrap',
    servers: [
      { host: 'localhost', port: 9091 },
      { host: 'localhost', port: 9092 },
    ],
  });
  const world = quorum.worldOf(1);
  const endpoints = [{ name: 'CONTROLLER', host: 'localhost', port: 9091 }];
  const voters = [{ id: 1, directoryId: dirId(1), endpoints }];
  await formatMetadataDirectory({
    world,
    metadataDir: '/a/__cluster_metadata-0',
    voters,
    isDynamic: true,
    records: [Buffer.from('first')],
  });
  const one = await quorum.open(1, world.disk);
  const { epoch } = await quorum.leader();
  expect(one.recorder.values).toEqual(['first']);
  const { lastOffset } = one.fixture.node.append([Buffer.from('a'), Buffer.from('b')], { epoch });
  await quorum.until(() => one.recorder.values.length === 3);
  await one.fixture.node.createSnapshot({ offset: lastOffset + 1, epoch }, [Buffer.from('first a b')]);
  one.fixture.node.append([Buffer.from('c')], { epoch });

  const two = await quorum.open(2);
  await quorum.until(() => two.recorder.values.includes('c'));
  expect(two.recorder.values).toEqual(['first a b', 'c']);
  expect(two.fixture.node.state()).toMatchObject({ isVoter: false, kraftVersion: 1 });
  const listeners = [{ name: 'CONTROLLER', host: 'localhost', port: 9092 }];
  const voter = { clusterId: 'test-cluster', voterId: 2, voterDirectoryId: dirId(2) };
  const context = { apiVersion: 1, listenerName: 'CONTROLLER' };
  const add = { ...voter, timeoutMs: 1000, listeners, ackWhenCommitted: true };
  expect(await quorum.resultOf(one.fixture.node.handlers.addRaftVoter(add, context))).toMatchObject({ errorCode: 0 });
  expect(await quorum.resultOf(one.fixture.node.handlers.addRaftVoter(add, context))).toMatchObject({ errorCode: 126 });
  expect(two.fixture.node.state()).toMatchObject({ isVoter: true });

  const leave = { clusterId: 'test-cluster', voterId: 1, voterDirectoryId: dirId(1) };
  expect(
    await quorum.resultOf(
      one.fixture.node.handlers.removeRaftVoter(leave, { apiVersion: 0, listenerName: 'CONTROLLER' }),
    ),
  ).toMatchObject({ errorCode: 0 });
  const second = await quorum.leader(epoch);
  expect(second.id).toBe(2);
  second.fixture.node.append([Buffer.from('d')], { epoch: second.epoch });
  await quorum.replicatedToAll('d');
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  const described = await second.fixture.node.handlers.describeQuorum(
    { topics },
    { apiVersion: 2, listenerName: 'CONTROLLER' },
  );
  const partition = described.topics[0]?.partitions[0];
  expect(partition).toMatchObject({ errorCode: 0, leaderId: 2, leaderEpoch: second.epoch });
  expect(partition?.currentVoters.map(({ replicaId }) => replicaId)).toEqual([2]);
  expect(partition?.observers.map(({ replicaId }) => replicaId)).toEqual([1]);
});

test('with auto-join, a controller becomes a voter, and rejoins after its disk is replaced', async () => {
  const servers = [{ host: 'localhost', port: 9091 }];
  const quorum = new Quorum({ kind: 'bootstrap', servers }, { ...shortTimeouts, autoJoin: true });
  const world = quorum.worldOf(1);
  const endpoints = [{ name: 'CONTROLLER', host: 'localhost', port: 9091 }];
  const voters = [{ id: 1, directoryId: dirId(1), endpoints }];
  await formatMetadataDirectory({
    world,
    metadataDir: '/a/__cluster_metadata-0',
    voters,
    isDynamic: true,
    records: [],
  });
  const one = await quorum.open(1, world.disk);
  await quorum.leader();
  const votersOf = ({ fixture }: Member): unknown =>
    fixture.node.state().voters.map(({ id, directoryId }) => `${id}:${directoryId}`);
  const until = (expected: string[]): Promise<void> =>
    quorum.until(() => JSON.stringify(votersOf(one)) === JSON.stringify(expected));
  await Promise.all([quorum.open(2), quorum.open(3)]);
  await until([1, 2, 3].map((id) => `${id}:${dirId(id)}`));
  const two = must(quorum.members.get(2));
  await quorum.kill(two);
  await quorum.open(2, new MemoryDisk(), { directoryId: dirId(9) });
  await until([`1:${dirId(1)}`, `2:${dirId(9)}`, `3:${dirId(3)}`]);
});

test('kraft.version can be upgraded once all static voters have reported their directory IDs', async () => {
  const quorum = new Quorum(staticVoters(1, 2, 3));
  await Promise.all([quorum.open(1), quorum.open(2), quorum.open(3)]);
  const { fixture, epoch } = await quorum.leader();
  while (fixture.node.state().kraftVersion === 0) {
    fixture.node.upgradeKraftVersion({ epoch, version: 1 });
    await quorum.time.advance(10);
  }
  fixture.node.append([Buffer.from('a')], { epoch });
  await quorum.replicatedToAll('a');
  for (const { fixture: member } of quorum.members.values()) {
    expect(member.node.state().kraftVersion).toBe(1);
    expect(member.node.state().voters.map(({ directoryId }) => directoryId)).toEqual([dirId(1), dirId(2), dirId(3)]);
  }
});

test('DescribeQuorum reports the new directory ID of a voter that was re-added with a new disk', async () => {
  const quorum = new Quorum(staticVoters(1, 2, 3));
  await Promise.all([quorum.open(1), quorum.open(2), quorum.open(3)]);
  const { fixture, epoch, id: leaderId } = await quorum.leader();
  while (fixture.node.state().kraftVersion === 0) {
    fixture.node.upgradeKraftVersion({ epoch, version: 1 });
    await quorum.time.advance(10);
  }
  fixture.node.append([Buffer.from('a')], { epoch });
  await quorum.replicatedToAll('a');
  const id = leaderId === 3 ? 2 : 3;
  await quorum.kill(must(quorum.members.get(id)));
  const voter = { clusterId: 'test-cluster', voterId: id };
  const removed = fixture.node.handlers.removeRaftVoter(
    { ...voter, voterDirectoryId: dirId(id) },
    { apiVersion: 0, listenerName: 'CONTROLLER' },
  );
  expect(await quorum.resultOf(removed)).toMatchObject({ errorCode: 0 });
  await quorum.open(id, new MemoryDisk(), { directoryId: dirId(9) });
  const listeners = [{ name: 'CONTROLLER', host: 'localhost', port: 9090 + id }];
  const add = { ...voter, voterDirectoryId: dirId(9), timeoutMs: 5000, listeners, ackWhenCommitted: true };
  expect(
    await quorum.resultOf(fixture.node.handlers.addRaftVoter(add, { apiVersion: 1, listenerName: 'CONTROLLER' })),
  ).toMatchObject({
    errorCode: 0,
  });
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  const described = await fixture.node.handlers.describeQuorum(
    { topics },
    { apiVersion: 2, listenerName: 'CONTROLLER' },
  );
  const voters = described.topics[0]?.partitions[0]?.currentVoters;
  expect(voters?.find(({ replicaId }) => replicaId === id)?.replicaDirectoryId).toBe(dirId(9));
});

test('a Vote request with the wrong cluster ID or topic is rejected without changing the epoch', async () => {
  const quorum = new Quorum(staticVoters(1));
  const { fixture } = await quorum.open(1);
  const { epoch } = await quorum.leader();
  const partition = {
    partitionIndex: 0,
    replicaEpoch: epoch + 5,
    replicaId: 2,
    replicaDirectoryId: dirId(2),
    voterDirectoryId: dirId(1),
    lastOffsetEpoch: epoch,
    lastOffset: 100,
    preVote: false,
  };
  const vote = (clusterId: string, topicName: string) =>
    fixture.node.handlers.vote(
      { clusterId, voterId: 1, topics: [{ topicName, partitions: [partition] }] },
      { apiVersion: 2, listenerName: 'CONTROLLER' },
    );
  expect(await vote('other', '__cluster_metadata')).toMatchObject({ errorCode: 104 });
  expect(await vote('test-cluster', 'other')).toMatchObject({ errorCode: 42 });
  expect(fixture.node.state()).toMatchObject({ role: 'leader', leaderEpoch: epoch });
});
