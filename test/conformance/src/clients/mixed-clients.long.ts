/**
 * Tests interoperability between @tidelog/client, kcat and the Java client: they map a key to the same partition, and
 * they can share a consumer group without special settings.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, sticky, string, topic, type Message } from '@tidelog/client';
import { afterAll, describe, expect, inject, test } from 'vitest';
import { groupClients, MemberProcess } from '../support/group-clients.ts';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { pollOptions } from '../support/timeouts.ts';

const partitions = 6;
const keys = Array.from({ length: 60 }, (_, i) => `key-${i}`);
const lines = (writer: string): string => keys.map((key) => `${key}:${writer}/${key}\n`).join('');

describe('clients in different languages', requireTools('kafka', 'kcat'), () => {
  const bootstrap = inject('bootstrap');
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-mixed-'));
  const mixed = topic('mixed', { key: string, value: string });

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  async function writeAs(writer: string): Promise<void> {
    const stdin = join(directory, writer);
    writeFileSync(stdin, lines(writer));
    const kcat = ['-P', '-b', bootstrap, '-t', mixed.name, '-K:', '-X', 'partitioner=murmur2_random'];
    const properties = ['parse.key=true', 'key.separator=:'].flatMap((one) => ['--reader-property', one]);
    const console = ['--bootstrap-server', bootstrap, '--topic', mixed.name, ...properties];
    await runProgram({ program: 'kcat', args: kcat, stdin });
    await runProgram({ ...java('org.apache.kafka.tools.ConsoleProducer', ...console), stdin });
  }

  test('write a key to the same partition', async () => {
    await using kafka = new Kafka(bootstrap);
    await kafka.admin.createTopics({ [mixed.name]: { partitions } });
    await kafka.producer().send(
      mixed,
      keys.map((key) => ({ key, value: `ours/${key}` })),
    );
    await writeAs('others');
    const positions = new Map<string, number[]>();
    for await (const { key, partition } of kafka.consumer({ topics: [mixed], stopAtEnd: true })) {
      positions.set(key, [...(positions.get(key) ?? []), partition]);
    }
    expect(new Set([...positions.values()].flat()).size).toBe(partitions);
    for (const [key, found] of positions) expect([key, found]).toEqual([key, Array(3).fill(found[0])]);
  });

  test('share a group', async () => {
    await using kafka = new Kafka(bootstrap);
    const consumer = kafka.consumer({ group: 'mixed', topics: [mixed] });
    const ours = new Set<string>();
    const running = consumer.run(({ value }: Message<string, string>) => ours.add(value));
    const as = { bootstrap, group: 'mixed', topic: mixed.name, sessionMs: 45_000 };
    const others = groupClients
      .filter(({ name }) => ['kcat', 'java-classic'].includes(name))
      .map(({ command }) => new MemberProcess(command(as)));
    try {
      const shares = async (): Promise<number[]> => {
        const { members } = await kafka.admin.describeGroup('mixed');
        return members.map(({ assignment }) => assignment[mixed.name]?.length ?? 0);
      };
      await expect.poll(shares, pollOptions).toEqual([2, 2, 2]);
      await writeAs('late');
      const late = (values: ReadonlySet<string>): string[] => [...values].filter((value) => value.startsWith('late/'));
      const all = [ours, ...others.map(({ values }) => values)];
      await expect.poll(() => new Set(all.flatMap(late)).size, pollOptions).toBe(keys.length);
      for (const values of all) expect(late(values).length).toBeGreaterThan(0);
    } finally {
      for (const each of others) each.kill();
      await consumer.close();
      await running;
    }
  });

  test.each(['Java', 'ours'])(
    'keep their partitions when members join a sticky group whose leader is %s',
    async (leader) => {
      await using kafka = new Kafka(bootstrap);
      const name = `sticky-${leader}`;
      await kafka.admin.createTopics({ [name]: { partitions: 12 } });
      const assignor = 'org.apache.kafka.clients.consumer.StickyAssignor';
      const javas = groupClients.find((client) => client.name === 'java-classic')?.command;
      const members: MemberProcess[] = [];
      const runs: Promise<void>[] = [];
      const join = (source: string): unknown => {
        if (source === 'Java' && javas !== undefined) {
          return members.push(
            new MemberProcess(javas({ bootstrap, group: name, topic: name, sessionMs: 45_000, assignor })),
          );
        }
        const consumer = kafka.consumer({ group: name, topics: [name], protocol: 'classic', assignors: [sticky] });
        return runs.push(consumer.run(() => undefined));
      };
      const shares = async (): Promise<Map<string, readonly number[]>> => {
        const { members: all } = await kafka.admin.describeGroup(name);
        return new Map(all.map(({ memberId, assignment }) => [memberId, assignment[name] ?? []]));
      };
      const sizes = async (): Promise<number[]> => [...(await shares()).values()].map(({ length }) => length);
      try {
        join(leader);
        await expect.poll(sizes, pollOptions).toEqual([12]);
        join(leader === 'Java' ? 'ours' : 'Java');
        await expect.poll(sizes, pollOptions).toEqual([6, 6]);
        const before = await shares();
        join('ours');
        await expect.poll(sizes, pollOptions).toEqual([4, 4, 4]);
        const after = await shares();
        for (const [memberId, had] of before)
          expect(had).toEqual(expect.arrayContaining([...(after.get(memberId) ?? [])]));
      } finally {
        for (const member of members) member.kill();
        await kafka.close();
        await Promise.all(runs);
      }
    },
  );
});
