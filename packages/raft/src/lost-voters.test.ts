/** Tests that committed records survive empty voters, and that a node stops if the leader has another history. */
import { MemoryDisk, must, silentLogger, type Logger } from '@tidelog/base';
import { expect, test } from 'vitest';
import { Quorum, staticVoters, type Member } from './testing/test-quorum.ts';

const stateFile = '/a/__cluster_metadata-0/quorum-state';
const segment = '/a/__cluster_metadata-0/00000000000000000000.log';

async function commit(quorum: Quorum, ...values: readonly string[]): Promise<void> {
  const { fixture, epoch } = await quorum.leader();
  for (const value of values) {
    fixture.node.append([Buffer.from(value)], { epoch });
    await quorum.replicatedToAll(value);
  }
}

/** Returns the stopped node 1 of a single-voter quorum that has committed the values in epoch 1. */
async function formerSoleVoter(...values: readonly string[]): Promise<Member> {
  const quorum = new Quorum(staticVoters(1));
  const member = await quorum.open(1);
  await commit(quorum, ...values);
  await quorum.stop(member);
  return member;
}

test('the former sole voter is elected by empty voters, and is authoritative until they have caught up', async () => {
  const { world } = await formerSoleVoter('a');
  const quorum = new Quorum(staticVoters(1, 2, 3));
  await Promise.all([quorum.open(2), quorum.open(3)]);
  await quorum.open(1, world.disk);
  await quorum.replicatedToAll('a');
  const listedVoters = (): unknown[] | undefined => JSON.parse(world.disk.readFile(stateFile).toString()).currentVoters;
  await quorum.until(() => listedVoters()?.length === 3);
});

test('a new voter stays fresh while it follows a leader that does not count it as a voter', async () => {
  const quorum = new Quorum(staticVoters(1, 2, 3));
  await quorum.open(1, new MemoryDisk(), { voters: staticVoters(1) });
  const messages: string[] = [];
  const logger: Logger = { ...silentLogger, info: (_, message) => void messages.push(message) };
  const { world } = await quorum.open(2, new MemoryDisk(), { logger });
  await commit(quorum, 'a');
  await quorum.until(() => messages.includes('the leader rejected a voter change request from this node'));
  await commit(quorum, 'b');
  expect(JSON.parse(world.disk.readFile(stateFile).toString())).toMatchObject({ leaderEpoch: 1, fresh: true });
});

test.each([
  { leaderLog: 'shorter', values: [], detail: 'the leader lacks the committed records at offsets 1 to 2' },
  { leaderLog: 'longer', values: ['x', 'y', 'z'], detail: 'the leader has a different record at offset 2 (epoch 1)' },
])(
  'a node stops and keeps its log if the leader has a $leaderLog log from another history',
  async ({ values, detail }) => {
    const old = new Quorum(staticVoters(1));
    await old.open(1);
    const observer = await old.open(2, new MemoryDisk(), { canBeVoter: false });
    await commit(old, 'a', 'b');
    await old.stop(observer);
    const { world } = observer;
    // After a crash, this checkpoint is usually outdated.
    world.disk.remove('/a/replication-offset-checkpoint');
    const before = world.disk.readFile(segment);

    const quorum = new Quorum(staticVoters(1));
    await quorum.open(1);
    await commit(quorum, ...values);
    const { fixture, recorder } = await quorum.open(2, world.disk, { canBeVoter: false });
    await quorum.until(() => fixture.failures.length > 0);
    expect(fixture.failures[0]?.message).toContain(detail);
    expect(world.disk.readFile(segment)).toEqual(before);
    expect(recorder.values).not.toContain('z');
  },
);

test('a controller that found a conflict does not start again', async () => {
  const { world } = await formerSoleVoter('a');
  const quorum = new Quorum(staticVoters(2));
  await quorum.open(2);
  await commit(quorum, 'x', 'y');
  const member = await quorum.open(1, world.disk);
  await quorum.until(() => member.fixture.failures.length === 1);
  await quorum.stop(member);
  await expect(quorum.open(1, world.disk)).rejects.toThrow(must(member.fixture.failures[0]).message);
});
