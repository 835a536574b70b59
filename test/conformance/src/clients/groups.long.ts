/**
 * Tests consumer groups with four clients and both protocols on three brokers. Two members share twelve partitions. One
 * member is killed, then the group's coordinator, and every record must still be delivered at least once. Kafka's
 * kafka-consumer-groups tool verifies the lag.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { coordinatorPartition } from '@tidelog/base';
import type { ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { groupClients, MemberProcess } from '../support/group-clients.ts';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';
import kafkajs, { type Admin, type Kafka as KafkaClient } from 'kafkajs';

const { Kafka, logLevel } = kafkajs;
const perPhase = 3000;
const partitions = 12;

describe('consumer groups', () => {
  let cluster: ProcessCluster;
  let kafka: KafkaClient;
  let admin: Admin;
  const running: MemberProcess[] = [];

  beforeAll(async () => {
    cluster = await startCluster({
      brokers: 3,
      settings: {
        'group.consumer.min.session.timeout.ms': 6000,
        'group.consumer.session.timeout.ms': 6000,
        'group.consumer.min.heartbeat.interval.ms': 500,
        'group.consumer.heartbeat.interval.ms': 1000,
        'broker.session.timeout.ms': 4000,
        'broker.heartbeat.interval.ms': 500,
      },
    });
    const retry = { retries: 50, initialRetryTime: 100, maxRetryTime: 1000 };
    kafka = new Kafka({ clientId: 'test', brokers: cluster.bootstrap.split(','), logLevel: logLevel.NOTHING, retry });
    admin = kafka.admin();
    await admin.connect();
  });

  afterAll(async () => {
    for (const member of running) member.kill();
    await admin?.disconnect();
    await cluster?.[Symbol.asyncDispose]();
  });

  const produce = async (topic: string, from: number): Promise<void> => {
    const producer = kafka.producer();
    await producer.connect();
    const messages = Array.from({ length: perPhase }, (_, i) => ({ key: `k${i}`, value: `v${from + i}` }));
    await producer.send({ topic, messages, acks: -1 });
    await producer.disconnect();
  };

  /** Waits until the members have together received the first `count` records. */
  const delivered = async (members: readonly MemberProcess[], count: number): Promise<void> => {
    const deadline = Date.now() + 300_000;
    for (;;) {
      const missing = Array.from({ length: count }, (_, i) => `v${i}`).filter(
        (value) => !members.some(({ values }) => values.has(value)),
      );
      if (missing.length === 0) return;
      if (Date.now() > deadline) {
        const args = ['-b', cluster.bootstrap, '-L'];
        const state = await runProgram({ program: 'kcat', args, mayFail: true, timeoutMs: 10_000 });
        const recentLog = [...members.map(({ errors }) => errors), state].join('\n');
        throw new Error(
          `${missing.length} of ${count} records were not delivered, such as ${missing[0]}\n${recentLog}`,
        );
      }
      await sleep(100);
    }
  };

  const coordinatorOf = async (group: string): Promise<number> => {
    const { topics } = await admin.fetchTopicMetadata({ topics: ['__consumer_offsets'] });
    const offsets = topics[0]?.partitions ?? [];
    const index = coordinatorPartition(group, offsets.length);
    return offsets.find(({ partitionId }) => partitionId === index)?.leader ?? -1;
  };

  for (const { name, tools, command } of groupClients) {
    test(`${name} survives the loss of a member and of its coordinator`, requireTools('kafka', ...tools), async () => {
      const topic = `groups-${name}`;
      const group = `group-${name}`;
      await admin.createTopics({
        waitForLeaders: false,
        topics: [{ topic, numPartitions: partitions, replicationFactor: 3 }],
      });
      const start = (): MemberProcess => {
        const member = new MemberProcess(command({ bootstrap: cluster.bootstrap, group, topic, sessionMs: 6000 }));
        running.push(member);
        return member;
      };
      const members = [start(), start()];
      await produce(topic, 0);
      await delivered(members, perPhase);
      members[0]?.kill();
      members.push(start());
      await produce(topic, perPhase);
      await delivered(members, 2 * perPhase);
      const node = cluster.node(await coordinatorOf(group));
      await node.signal('SIGKILL');
      await produce(topic, 2 * perPhase);
      await delivered(members, 3 * perPhase);
      node.spawn();
      await node.ready();
      expect(await lagOf(group, 0)).toBe(0);
      for (const member of members) member.kill();
      await produce(topic, 3 * perPhase);
      expect(await lagOf(group, perPhase)).toBe(perPhase);
    });
  }

  /**
   * Returns the group's total lag according to kafka-consumer-groups. Retries up to ten times until it equals `wanted`.
   */
  const lagOf = async (group: string, wanted: number): Promise<number> => {
    const args = ['--bootstrap-server', cluster.bootstrap, '--describe', '--group', group];
    const main = 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand';
    let lag = Infinity;
    for (let attempt = 0; attempt < 10 && lag !== wanted; attempt++) {
      const text = await runProgram(java(main, ...args));
      const rows = text.split('\n').map((line) => line.trim().split(/\s+/));
      const lags = rows.filter(([first]) => first === group).map((columns) => Number(columns[5]));
      lag = lags.length === partitions ? lags.reduce((sum, one) => sum + one, 0) : Infinity;
    }
    return lag;
  };
});
