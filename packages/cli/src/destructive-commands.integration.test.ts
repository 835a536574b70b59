/** Tests that a command which deletes or skips data affects exactly what it selects, also at the boundary values. */
import { Chunks, silentLogger } from '@tidelog/base';
import { Kafka, routeTo, UnrecoverableError, type Queue } from '@tidelog/client';
import { buildBatch, Produce } from '@tidelog/protocol';
import { createCluster, type TestCluster } from '@tidelog/testing';
import { statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { printed } from './testing/orders-cluster.ts';

let cluster: TestCluster;
let kafka: Kafka;
let names = 0;

beforeAll(async () => {
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  const settings = {
    'authorizer.class.name': authorizer,
    'super.users': 'User:ANONYMOUS',
    // This lets a test start a transaction that no coordinator knows about.
    'transaction.partition.verification.enable': false,
  };
  cluster = await createCluster({ storage: 'disk', settings });
  kafka = new Kafka({ brokers: cluster.bootstrap, logger: silentLogger });
});

afterAll(async () => {
  await kafka.close();
  await cluster.close();
});

const newName = (): string => `name${++names}`;

/** Runs a command, and returns its exit code. */
async function run(line: string): Promise<number> {
  try {
    await printed(...line.split(' '), '--bootstrap-server', cluster.bootstrap);
    return Number(process.exitCode ?? 0);
  } finally {
    process.exitCode = undefined;
  }
}

function fileWith(text: string): string {
  const path = join(cluster.directory, newName());
  writeFileSync(path, text);
  return path;
}

const minuteMs = 60_000;
const firstTimestamp = Date.UTC(2020, 0, 1);

/** Creates a topic with these numbers of records in its partitions. The record at offset N is from minute N. */
async function topicWith(...counts: readonly number[]): Promise<string> {
  const topic = newName();
  await kafka.admin.createTopics({ [topic]: { partitions: counts.length, config: { 'retention.ms': -1 } } });
  const records = counts.flatMap((length, partition) =>
    Array.from({ length }, (_, offset) => ({ partition, value: 'x', timestamp: firstTimestamp + offset * minuteMs })),
  );
  await cluster.produce(topic, records);
  return topic;
}

async function startsOf(topic: string): Promise<number[]> {
  return Object.values((await kafka.admin.listOffsets({ [topic]: 'earliest' }))[topic] ?? {});
}

describe('topics delete-records', () => {
  test.for([
    ['0', 0, 0],
    ['1', 1, 0],
    ['4', 4, 0],
    ['5', 5, 0],
    ['6', 0, 1],
    ['end', 5, 0],
  ] as const)('--before %s starts a partition of five records at %i', async ([before, start, exitCode]) => {
    const topic = await topicWith(5, 5);
    expect(await run(`topics delete-records ${topic}:0 --before ${before}`)).toBe(exitCode);
    expect(await startsOf(topic)).toEqual([start, 0]);
  });

  test.for(['-1', '1.5', '1e9', ''])('--before=%j deletes nothing', async (before) => {
    const topic = await topicWith(5);
    await expect(run(`topics delete-records ${topic} --before=${before}`)).rejects.toThrow('invalid --before');
    expect(await startsOf(topic)).toEqual([0]);
  });

  test('a file applies its own offset to each partition of each topic', async () => {
    const first = await topicWith(5, 5, 5);
    const second = await topicWith(7, 7);
    const partitions = [
      { topic: first, partition: 0, offset: 0 },
      { topic: second, partition: 1, offset: -1 },
      { topic: first, partition: 1, offset: 3 },
      { topic: second, partition: 0, offset: 1 },
    ];
    expect(await run(`topics delete-records --offset-json-file ${fileWith(JSON.stringify({ partitions }))}`)).toBe(0);
    expect([await startsOf(first), await startsOf(second)]).toEqual([
      [0, 3, 0],
      [1, 7],
    ]);
  });

  test('a partition that is too short does not affect the others', async () => {
    const topic = await topicWith(2, 5);
    expect(await run(`topics delete-records ${topic} --before 3`)).toBe(1);
    expect(await startsOf(topic)).toEqual([0, 3]);
  });
});

describe('topics accept-loss', () => {
  /** Returns a topic whose partitions have three batches of one record each, and have lost these numbers of them. */
  async function topicThatLost(...counts: readonly number[]): Promise<string> {
    const topic = newName();
    await kafka.admin.createTopics({ [topic]: { partitions: counts.length } });
    for (const value of ['a', 'b', 'c']) {
      const records = counts.map((_, partition) => ({ partition, value }));
      await cluster.produce(topic, records);
    }
    await cluster.stop(1);
    for (const [partition, count] of counts.entries()) {
      const segment = join(cluster.directory, 'node-1', `${topic}-${partition}`, '00000000000000000000.log');
      truncateSync(segment, (statSync(segment).size / 3) * (3 - count));
    }
    await cluster.restart(1);
    return topic;
  }

  /** Returns the ranges of offsets that a partition has lost, or undefined if no loss needs to be accepted. */
  async function unaccepted(partition: string): Promise<unknown> {
    const args = ['topics', 'accept-loss', partition, '--dry-run', '--json', '--bootstrap-server', cluster.bootstrap];
    try {
      return (JSON.parse(await printed(...args)) as { losses: unknown }).losses;
    } catch (error) {
      if (!String(error).includes('found no lost records')) throw error;
      return undefined;
    }
  }

  test.for([
    [1, ['a', 'b']],
    [2, ['a']],
    [3, []],
  ] as const)('a partition that lost %i of three records keeps %j, and reuses no offset', async ([count, kept]) => {
    const topic = await topicThatLost(count);
    expect(await unaccepted(`${topic}:0`)).toEqual([{ from: 3 - count, to: 3 }]);
    expect(await run(`topics accept-loss ${topic}:0`)).toBe(0);
    await cluster.produce(topic, [{ value: 'new' }]);
    const expected = [...kept.map((value, offset) => ({ offset, value })), { offset: 3, value: 'new' }];
    expect(await cluster.records(topic)).toMatchObject(expected);
  });

  test('accepts the loss of exactly one partition', async () => {
    const topic = await topicThatLost(1, 2, 0);
    const losses = () => Array.fromAsync([0, 1, 2], (partition) => unaccepted(`${topic}:${partition}`));
    const before = [[{ from: 2, to: 3 }], [{ from: 1, to: 3 }], undefined];
    for (const [selection, error] of [
      [topic, 'expected <topic>:<partition>'],
      [`${topic}:0,1`, 'expected <topic>:<partition>'],
      [`${topic}:0 ${topic}:1`, 'too many arguments'],
      [`${topic}:-1`, 'invalid topic'],
      [`${topic}:2 --force`, 'found no lost records'],
      [`${topic}:3`, 'UNKNOWN_TOPIC_OR_PARTITION'],
    ] as const) {
      await expect(run(`topics accept-loss ${selection}`)).rejects.toThrow(error);
    }
    await run(`topics accept-loss ${topic}:0 --dry-run --force`);
    expect(await losses()).toEqual(before);
    await run(`topics accept-loss ${topic}:1`);
    await expect.poll(losses).toEqual([before[0], undefined, undefined]);
  });
});

describe('groups', () => {
  const timeOf = (ms: number): string => new Date(firstTimestamp + ms).toISOString();

  /** Two groups with different topics. The first has offset 4 in 2 to 6, and the second has offset 7 in 3 to 9. */
  async function twoGroups() {
    const first = { group: newName(), topic: await topicWith(6) };
    const second = { group: newName(), topic: await topicWith(9) };
    await kafka.admin.deleteRecords({ [first.topic]: { 0: 2 }, [second.topic]: { 0: 3 } });
    await kafka.admin.alterConsumerGroupOffsets(first.group, { [first.topic]: { 0: 4 } });
    await kafka.admin.alterConsumerGroupOffsets(second.group, { [second.topic]: { 0: 7 } });
    const committed = () => Promise.all([first, second].map(({ group }) => kafka.admin.committedOffsets(group)));
    const at = (one: number, other: number) => [{ [first.topic]: { 0: one } }, { [second.topic]: { 0: other } }];
    return { first, second, both: `${first.group} ${second.group}`, committed, at };
  }

  test.for([
    ['--to-earliest', 2, 3],
    ['--to-latest', 6, 9],
    ['--to-current', 4, 7],
    ['--to-offset 0', 2, 3],
    ['--to-offset 3', 3, 3],
    ['--to-offset 6', 6, 6],
    ['--to-offset 10', 6, 9],
    ['--shift-by 0', 4, 7],
    ['--shift-by -3', 2, 4],
    ['--shift-by 1', 5, 8],
    [`--to-datetime ${timeOf(0)}`, 2, 3],
    [`--to-datetime ${timeOf(5 * minuteMs)}`, 5, 5],
    [`--to-datetime ${timeOf(5 * minuteMs + 1)}`, 6, 6],
    ['--by-duration PT0S', 6, 9],
  ] as const)('reset-offsets %s moves two groups to %i and %i', async ([target, one, other]) => {
    const { both, committed, at } = await twoGroups();
    await run(`groups reset-offsets ${both} --all-topics ${target}`);
    expect(await committed()).toEqual(at(4, 7));
    expect(await run(`groups reset-offsets ${both} --all-topics ${target} --execute`)).toBe(0);
    expect(await committed()).toEqual(at(one, other));
  });

  test('reset-offsets --from-file gives each group its own offsets', async () => {
    const { first, second, both, committed, at } = await twoGroups();
    const file = fileWith(`${second.group},${second.topic},0,8\n${first.group},${first.topic},0,0\n`);
    expect(await run(`groups reset-offsets ${both} --from-file ${file} --execute`)).toBe(0);
    expect(await committed()).toEqual(at(2, 8));
  });

  test('reset-offsets and delete-offsets of partition 0 leave the other partitions and groups', async () => {
    const topic = await topicWith(5, 5);
    const groups = [newName(), newName()] as const;
    for (const group of groups) await kafka.admin.alterConsumerGroupOffsets(group, { [topic]: { 0: 1, 1: 2 } });
    const committed = () => Promise.all(groups.map(async (id) => (await kafka.admin.committedOffsets(id))[topic]));
    const unchanged = { 0: 1, 1: 2 };
    await run(`groups reset-offsets ${groups[0]} --topic ${topic}:0 --to-latest --execute`);
    expect(await committed()).toEqual([{ 0: 5, 1: 2 }, unchanged]);
    await run(`groups delete-offsets ${groups[0]} --topic ${topic}:0`);
    expect(await committed()).toEqual([{ 1: 2 }, unchanged]);
  });

  test('delete continues after a missing group, and leaves the groups that it does not name', async () => {
    const { first, committed, at } = await twoGroups();
    expect(await run(`groups delete missing ${first.group}`)).toBe(1);
    expect(await committed()).toEqual([{}, at(4, 7)[1]]);
  });
});

test('topics delete matches whole names, and takes a dot literally', async () => {
  const topics = ['log.a', 'log-a', 'log.ab', 'old-log.a', 'tmp1', 'tmp2', 'tmp12', 'my-tmp1'];
  await kafka.admin.createTopics(Object.fromEntries(topics.map((name) => [name, {}])));
  await run('topics delete log.a');
  await run('topics delete tmp[12]');
  const remaining = async () => (await kafka.admin.listTopics()).filter((name) => topics.includes(name)).toSorted();
  await expect.poll(remaining).toEqual(['log-a', 'log.ab', 'my-tmp1', 'old-log.a', 'tmp12']);
});

test('security acls delete leaves the ACLs that differ in one field', async () => {
  const acl = '--topic secret --allow-principal User:ada --operation Read';
  const others = [
    acl.replace('secret', 'secrets'),
    acl.replace('--topic', '--group'),
    acl.replace('ada', 'bob'),
    acl.replace('allow', 'deny'),
    acl.replace('Read', 'Write'),
    `${acl} --allow-host 10.0.0.1`,
    `${acl} --resource-pattern-type prefixed`,
  ];
  const count = async (): Promise<number> => (await kafka.admin.describeAcls()).length;
  for (const one of [acl, ...others]) await run(`security acls create ${one}`);
  await expect.poll(count).toBe(others.length + 1);
  await run(`security acls delete ${acl}`);
  await expect.poll(count).toBe(others.length);
});

describe('transactions', () => {
  /** Returns the first offsets of the open transactions in each of the topic's two partitions. */
  async function openIn(topic: string): Promise<number[][]> {
    const partitions = Object.values((await kafka.admin.describeProducers({ [topic]: [0, 1] }))[topic] ?? {});
    return partitions.map((all) =>
      all.flatMap(({ openSinceOffset }) => openSinceOffset ?? []).toSorted((a, b) => a - b),
    );
  }

  /**
   * Returns a topic with two hanging transactions in both of its partitions. One has the offsets 0 and 1, and the other
   * has 2 and 3. Offset 4 is from a producer without a transaction.
   */
  async function topicWithHanging(): Promise<string> {
    const topic = await topicWith(0, 0);
    for (const producerId of [4711, 4712]) {
      const record = { key: null, value: Buffer.from(String(producerId)), timestamp: Date.now() };
      const producer = { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true };
      const batch = () => Chunks.of(buildBatch({ ...producer, records: [record, record] }));
      const topicData = [{ name: topic, partitionData: [0, 1].map((index) => ({ index, records: batch() })) }];
      const request = { transactionalId: 'gone', acks: -1, timeoutMs: 30_000, topicData };
      await kafka.cluster.request(routeTo.leader(topic, 0), Produce, request, { maxVersion: 11 });
    }
    await kafka.producer().send(
      topic,
      [0, 1].map((partition) => ({ partition, value: 'plain' })),
    );
    return topic;
  }

  const both = [0, 2];

  test.for([
    [0, 0, [[2], both]],
    [0, 2, [[0], both]],
    [1, 0, [both, [2]]],
  ] as const)('abort in partition %i at offset %i ends only that transaction', async ([partition, start, open]) => {
    const topic = await topicWithHanging();
    expect(await run(`transactions abort ${topic} --partition ${partition} --start-offset ${start}`)).toBe(0);
    expect(await openIn(topic)).toEqual(open);
  });

  test.for([
    ['--partition 0 --start-offset -1', 'no open transaction starts'],
    ['--partition 0 --start-offset 1', 'no open transaction starts'],
    ['--partition 0 --start-offset 4', 'no open transaction starts'],
    ['--partition 0 --start-offset=', 'Expected a whole number'],
    ['--partition 0 --start-offset 0,2', 'Expected a whole number'],
    ['--partition 0,1 --start-offset 0', 'Expected a whole number'],
    ['--partition -1 --start-offset 0', 'has no partition -1'],
    ['--partition 2 --start-offset 0', 'has no partition 2'],
    ['--start-offset 0', 'specify a partition'],
  ] as const)('abort %s ends nothing', async ([selection, error]) => {
    const topic = await topicWithHanging();
    await expect(run(`transactions abort ${topic} ${selection}`)).rejects.toThrow(error);
    expect(await openIn(topic)).toEqual([both, both]);
  });

  test('abort and commit apply to one producer in one partition', async () => {
    const topic = await topicWithHanging();
    for (const [outcome, partition, start] of [
      ['abort', 0, 0],
      ['commit', 0, 2],
      ['commit', 1, 0],
      ['abort', 1, 2],
    ] as const) {
      await run(`transactions ${outcome} ${topic} --partition ${partition} --start-offset ${start}`);
    }
    const values = (await cluster.records(topic)).map(({ value }) => value);
    expect(values).toEqual(['4712', '4712', 'plain', '4711', '4711', 'plain']);
  });

  /**
   * Runs `action` while each ID has an open transaction in both partitions of a topic, and then commits them all.
   * Returns the IDs whose records were committed, for each partition.
   */
  async function committedAfter(ids: readonly string[], action: () => Promise<unknown>): Promise<unknown[]> {
    const topic = await topicWith(0, 0);
    const acted = Promise.withResolvers<void>();
    const transactions = Promise.allSettled(
      ids.map((transactionalId) =>
        kafka.producer({ transactionalId }).transaction(async (transaction) => {
          await transaction.send(
            topic,
            [0, 1].map((partition) => ({ partition, value: transactionalId })),
          );
          await acted.promise;
        }),
      ),
    );
    const openCounts = async (): Promise<number[]> => (await openIn(topic)).map(({ length }) => length);
    await expect.poll(openCounts).toEqual([ids.length, ids.length]);
    await action().finally(acted.resolve);
    await transactions;
    await expect.poll(openCounts).toEqual([0, 0]);
    const records = await cluster.records(topic);
    return [0, 1].map((index) => new Set(records.flatMap((one) => (one.partition === index ? one.value : []))));
  }

  const inBoth = (...ids: readonly string[]): Set<string>[] => [new Set(ids), new Set(ids)];

  test('force-terminate aborts in all partitions, and leaves the transactions with similar IDs', async () => {
    const similar = ['pay.10', 'pay-1', 'old-pay.1'];
    const terminate = () => run('transactions force-terminate pay.1');
    expect(await committedAfter(['pay.1', ...similar], terminate)).toEqual(inBoth(...similar));
  });

  test('force-terminate of two IDs or of a pattern aborts nothing', async () => {
    const committed = await committedAfter(['tax-1', 'tax-2'], async () => {
      await expect(run('transactions force-terminate tax-1 tax-2')).rejects.toThrow('too many arguments');
      await expect(run('transactions force-terminate tax-1 --transactional-id tax-2')).rejects.toThrow('conflicting');
      await expect(run('transactions force-terminate tax-.*')).rejects.toThrow('TRANSACTIONAL_ID_NOT_FOUND');
    });
    expect(committed).toEqual(inBoth('tax-1', 'tax-2'));
  });

  test('fencing several producers at once aborts the transaction of each, and no other', async () => {
    const fence = () => kafka.admin.fenceProducers(['ship-1', 'ship-3']);
    expect(await committedAfter(['ship-1', 'ship-2', 'ship-3'], fence)).toEqual(inBoth('ship-2'));
  });
});

describe('queues', () => {
  /** Returns a queue whose jobs d1, d2 and d3 have died in this order, and which has one job in each other state. */
  async function queueWithJobs(): Promise<Queue<string>> {
    const queue = kafka.queue<string>(newName());
    await queue.addBulk(['d1', 'd2', 'd3', 'completed'].map((id) => ({ id, value: id })));
    await queue.setRetention('completed', { count: 10 });
    const handle = ({ value }: { value: string }): void => {
      if (value !== 'completed') throw new UnrecoverableError('failed');
    };
    const worker = queue.work(handle, { concurrency: 1, onFailed: () => undefined });
    await expect.poll(() => queue.describe()).toMatchObject({ dead: 3, completed: 1 });
    await worker.close();
    await queue.add('waiting', { id: 'waiting' });
    await queue.add('delayed', { id: 'delayed', delayMs: 3_600_000 });
    return queue;
  }

  const before = { d1: 'dead', d2: 'dead', d3: 'dead', completed: 'completed', waiting: 'waiting', delayed: 'delayed' };
  const gone = undefined;

  test.for([
    ['purge --state dead', { d1: gone, d2: gone, d3: gone }],
    ['purge --state completed', { completed: gone }],
    ['purge --state waiting', { waiting: gone }],
    ['purge --state delayed', { delayed: gone }],
    ['cancel d2', { d2: gone }],
    ['retain --state dead --count 0', { d1: gone, d2: gone, d3: gone }],
    ['retain --state dead --count 1', { d1: gone, d2: gone }],
    ['retain --state dead --count 2', { d1: gone }],
    ['retain --state dead --count 3', {}],
    ['redrive --max 1', { d1: 'waiting' }],
    ['redrive --max 4', { d1: 'waiting', d2: 'waiting', d3: 'waiting' }],
    ['redrive --max 2 --contains failed', { d1: 'waiting', d2: 'waiting' }],
    ['redrive --id d1 --id d3', { d1: 'waiting', d3: 'waiting' }],
    ['redrive --all --dry-run', {}],
  ] as const)('%s changes only the selected jobs', async ([line, changes]) => {
    const queue = await queueWithJobs();
    expect(await run(`queues ${line.replace(' ', ` ${queue.name} `)}`)).toBe(0);
    const states = () => Promise.all(Object.keys(before).map(async (id) => (await queue.get(id))?.state));
    await expect.poll(states).toEqual(Object.values({ ...before, ...changes }));
  });

  test.for(['delete', 'purge --state waiting'])(
    '%s leaves a queue that was recreated during its prompt',
    async (line) => {
      const name = newName();
      await kafka.queue(name).add('old');
      const confirmAfterRecreation = async function* () {
        await kafka.queue(name).delete();
        await kafka.queue(name).add('new');
        yield 'y\n';
      };
      const input = Object.assign(Readable.from(confirmAfterRecreation()), { isTTY: true });
      using _in = vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as never);
      using _err = vi.spyOn(process, 'stderr', 'get').mockReturnValue({ isTTY: true, write: () => true } as never);
      await expect(run(`queues ${line} ${name}`)).rejects.toThrow('was deleted and created again');
      expect(await kafka.queue(name).describe()).toMatchObject({ waiting: 1 });
    },
  );
});
