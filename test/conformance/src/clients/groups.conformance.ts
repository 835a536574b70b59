/**
 * Tests consumer groups with four clients and both protocols. Two members share twelve partitions, and when one leaves,
 * the other takes over all of them. With cooperative rebalancing, a leaving member must not disturb the others. Member
 * and coordinator crashes are tested in groups.long.ts.
 */
import kafkajs, { type Admin, type Producer } from 'kafkajs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { groupClients, MemberProcess } from '../support/group-clients.ts';
import { requireTools } from '../support/requirements.ts';

const { Kafka, logLevel } = kafkajs;
const bootstrap = inject('bootstrap');
const partitions = 12;
/** A long session timeout, so that members on a loaded machine are not considered dead. */
const sessionMs = 45_000;
const running: MemberProcess[] = [];
let admin: Admin;
let producer: Producer;

beforeAll(async () => {
  const retry = { retries: 50, initialRetryTime: 100, maxRetryTime: 1000 };
  const kafka = new Kafka({ clientId: 'test', brokers: bootstrap.split(','), logLevel: logLevel.NOTHING, retry });
  admin = kafka.admin();
  producer = kafka.producer();
  await Promise.all([admin.connect(), producer.connect()]);
});

afterAll(async () => {
  for (const member of running) member.kill();
  await Promise.all([admin?.disconnect(), producer?.disconnect()]);
});

async function createTopic(topic: string): Promise<void> {
  const spec = { topic, numPartitions: partitions, replicationFactor: 3 };
  await admin.createTopics({ waitForLeaders: false, topics: [spec] });
}

function start(command: readonly [string, ...string[]]): MemberProcess {
  const member = new MemberProcess(command);
  running.push(member);
  return member;
}

/** Repeatedly produces one record to each partition until the condition holds. Returns all produced values. */
async function produceUntil(topic: string, condition: () => boolean): Promise<string[]> {
  const values: string[] = [];
  while (!condition()) {
    for (const member of running) member.assertRunning();
    const messages = Array.from({ length: partitions }, (_, partition) => ({
      partition,
      value: `${partition}-${values.length}`,
    }));
    await producer.send({ topic, messages, acks: -1 });
    values.push(...messages.map(({ value }) => value));
    await sleep(100);
  }
  return values;
}

for (const { name, tools, command } of groupClients) {
  const options = { ...requireTools(...tools), concurrent: true };
  test(`${name}: two members share the partitions, and one takes over when the other leaves`, options, async () => {
    const topic = `groups-${name}`;
    await createTopic(topic);
    const membership = { bootstrap, group: `group-${name}`, topic, sessionMs };
    const leaving = start(command(membership));
    const staying = start(command(membership));
    const first = await produceUntil(topic, () => leaving.values.size > 0 && staying.values.size > 0);
    const has = (value: string): boolean => staying.values.has(value) || leaving.values.has(value);
    while (!first.every(has)) await sleep(50);
    leaving.leave();
    await leaving.ended;
    staying.values.clear();
    const partitionsOf = (values: ReadonlySet<string>): number =>
      new Set(Array.from(values, (value) => value.split('-')[0])).size;
    await produceUntil(topic, () => partitionsOf(staying.values) === partitions);
    staying.kill();
  });
}

test(
  'no partitions are revoked from the other members when a cooperative member leaves',
  requireTools('kcat'),
  async () => {
    const topic = 'groups-cooperative';
    await createTopic(topic);
    const settings = ['partition.assignment.strategy=cooperative-sticky', 'heartbeat.interval.ms=500'];
    const options = settings.flatMap((setting) => ['-X', setting]);
    const command = ['kcat', '-b', bootstrap, '-u', ...options, '-G', 'group-cooperative', topic] as const;
    const leaving = start(command);
    const staying = [start(command), start(command)] as const;
    const owning = async (members: readonly MemberProcess[], each: number): Promise<void> => {
      while (!members.every((member) => member.owned().size === each)) await sleep(100);
    };
    await owning([leaving, ...staying], 4);
    const before = staying.map((member) => member.rebalances().length);
    leaving.leave();
    await owning(staying, 6);
    for (const [i, member] of staying.entries()) {
      const since = member.rebalances().slice(before[i]);
      expect(since.filter(({ isRevoked, partitions: changed }) => isRevoked && changed.length > 0)).toEqual([]);
      member.kill();
    }
  },
);
