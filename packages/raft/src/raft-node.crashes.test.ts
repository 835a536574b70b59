/** Interrupts a node between two writes whose order matters. */
import { MemoryDisk, must, zeroUuid } from '@tidelog/base';
import { atEachStep } from '@tidelog/log/testing';
import { Vote } from '@tidelog/protocol';
import { expect, test, vi } from 'vitest';
import { readVoteResponse, writeVoteRequest } from './rpc/vote.ts';
import { formatMetadataDirectory } from './storage/format.ts';
import { dirId, longTimeouts, Quorum, shortTimeouts, staticVoters, type Member } from './testing/test-quorum.ts';

/** Each member keeps only its latest snapshot. */
const config = { ...shortTimeouts, retentionBytes: 0 };

/** Fails the disk from its sync or directory change with the index `step` on. The result is true once it has failed. */
function failFrom(disk: MemoryDisk, step: number): () => boolean {
  let started = 0;
  disk.fault = (operation) => {
    if (operation === 'name' || operation === 'sync' || operation === 'syncDirectory') started++;
    return started > step ? 'EIO' : undefined;
  };
  return () => started > step;
}

/** Ends a member's process, and starts the next one on its disk. */
async function restart(quorum: Quorum, { id, fixture, world: { disk } }: Member): Promise<Member> {
  await quorum.resultOf(fixture.node.shutdown());
  disk.killProcess();
  disk.fault = undefined;
  return quorum.open(id, disk);
}

const logOf = ({ fixture }: Member) => must(fixture.store.get('__cluster_metadata', 0));

async function commit(quorum: Quorum, value: string): Promise<void> {
  const { fixture, recorder, epoch } = await quorum.leader();
  fixture.node.append([Buffer.from(value)], { epoch });
  await quorum.until(() => recorder.values.includes(value));
}

/** Writes a snapshot of all values, and deletes the segments that the previous snapshot needed. */
async function snapshotAndDelete(member: Member): Promise<void> {
  const { recorder } = member;
  const { node, store } = member.fixture;
  const { lastOffset, epoch } = must(recorder.batches.at(-1));
  const records = recorder.values.map((value) => Buffer.from(value));
  logOf(member).roll();
  await node.createSnapshot({ offset: lastOffset + 1, epoch }, records);
  await store.runRetention();
  await store.checkpoint();
}

test('a crash at any step of a snapshot and the deletion of its log loses no record', () =>
  atEachStep(async (step) => {
    const quorum = new Quorum(staticVoters(1), config);
    const leader = await quorum.open(1);
    await commit(quorum, 'a');
    await quorum.resultOf(snapshotAndDelete(leader));
    await commit(quorum, 'b');
    const hasFailed = failFrom(leader.world.disk, step);
    await quorum.resultOf(Promise.allSettled([snapshotAndDelete(leader)]));
    const { recorder, fixture } = await restart(quorum, leader);
    await commit(quorum, 'c');
    expect(recorder.values).toEqual(['a', 'b', 'c']);
    if (!hasFailed()) expect(fixture.node.state().logStartOffset).toBe(3);
    return hasFailed();
  }));

test('a node recovers from a crash at any step of replacing its log with a fetched snapshot', () =>
  atEachStep(async (step) => {
    const quorum = new Quorum(staticVoters(1), config);
    const leader = await quorum.open(1);
    const observer = await quorum.open(2);
    for (const value of 'ab') {
      await commit(quorum, value);
      await quorum.replicatedToAll(value);
      await quorum.resultOf(snapshotAndDelete(observer));
    }
    quorum.transport.unreachable.add(9092);
    for (const value of 'cde') {
      await commit(quorum, value);
      await quorum.resultOf(snapshotAndDelete(leader));
    }
    const hasFailed = failFrom(observer.world.disk, step);
    quorum.transport.unreachable.delete(9092);
    await quorum.until(() => hasFailed() || observer.recorder.values.includes('e'));
    const { recorder } = await restart(quorum, observer);
    await quorum.replicatedToAll('e');
    expect(recorder.values).toEqual(['a', 'b', 'c', 'd', 'e']);
    return hasFailed();
  }));

test('a follower appends nothing until it has truncated its diverged records', async () => {
  const quorum = new Quorum(staticVoters(1, 2, 3));
  for (const id of [1, 2, 3]) await quorum.open(id);
  await commit(quorum, 'a');
  const former = await quorum.leader();
  quorum.transport.unreachable.add(9090 + former.id);
  former.fixture.node.append([Buffer.from('diverged')], { epoch: former.epoch });
  const { fixture, epoch } = await quorum.leader(former.epoch);
  fixture.node.append([Buffer.from('b')], { epoch });
  // The truncation must lower the recovery point first.
  former.world.disk.fault = (_, path) => (path.includes('recovery-point') ? 'ENOSPC' : undefined);
  const append = vi.spyOn(logOf(former), 'append');
  quorum.transport.unreachable.clear();
  await quorum.time.advance(3000);
  expect(append).not.toHaveBeenCalled();
  former.world.disk.fault = undefined;
  await quorum.replicatedToAll('b');
  expect([former.recorder.values, former.fixture.failures]).toEqual([['a', 'b'], []]);
});

/** Requests the vote of node 1 in epoch 7. */
async function isGranted(quorum: Quorum, candidateId: number): Promise<boolean> {
  const candidate = { id: candidateId, directoryId: quorum.voters.kind === 'static' ? zeroUuid : dirId(candidateId) };
  const ballot = { epoch: 7, candidate, voter: undefined, preVote: false, lastEpoch: 0, lastOffset: 0 };
  const request = writeVoteRequest({ kind: 'vote', ...ballot }, 'test-cluster');
  const to = { nodeId: 1, host: 'localhost', port: 9091 };
  return readVoteResponse(await quorum.resultOf(quorum.transport.send({ to, api: Vote, request, timeoutMs: 1000 })))
    .granted;
}

test.each(['static', 'dynamic'])('the first vote in a %s quorum survives a kill at any step and a power cut', (kind) =>
  atEachStep(async (step) => {
    const isDynamic = kind === 'dynamic';
    const quorum = new Quorum(isDynamic ? { kind: 'bootstrap', servers: [] } : staticVoters(1, 2, 3), longTimeouts);
    const disk = new MemoryDisk({ syncsPerDirectory: true });
    const voters = [1, 2, 3].map((id) => {
      return { id, directoryId: dirId(id), endpoints: [{ name: 'CONTROLLER', host: 'localhost', port: 9090 + id }] };
    });
    const format = { world: quorum.worldOf(1, disk), metadataDir: '/a/__cluster_metadata-0', voters, records: [] };
    if (isDynamic) await formatMetadataDirectory({ ...format, isDynamic });
    let voter = await quorum.open(1, disk);
    const hasFailed = failFrom(disk, step);
    await isGranted(quorum, 2).catch(() => undefined);
    const isInterrupted = hasFailed();
    if (isInterrupted) voter = await restart(quorum, voter);
    disk.fault = undefined;
    expect(await isGranted(quorum, 2)).toBe(true);
    await quorum.kill(voter);
    await quorum.open(1, disk);
    expect(await isGranted(quorum, 3)).toBe(false);
    return isInterrupted;
  }),
);
