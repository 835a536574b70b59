/**
 * Runs two instances of a Kafka Streams word count with `processing.guarantee=exactly_once_v2`. The test kills each
 * broker and each instance, and also kills all brokers at once. Every word must be counted exactly once.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '@tidelog/client';
import { expect, test } from 'vitest';
import { JavaProgram } from '../support/java-program.ts';
import { requireTools } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';
import { SteadyWriter } from '../support/steady-writer.ts';
import { SupervisedProcess } from '../support/supervised-process.ts';

const words = 50;
const testMs = 3_600_000;

/** Returns the words of a line. Some words are frequent and others rare. */
const wordsOf = (line: number): string[] => [`w${line % words}`, `w${(line * 7) % 13}`, `w${line % 3}`];

test(
  'a Kafka Streams word count is exact despite broker and instance failures',
  { ...requireTools('kafka-streams'), timeout: testMs },
  async () => {
    using program = new JavaProgram('WordCount');
    await using cluster = await startCluster({ brokers: 3, settings: { 'min.insync.replicas': 2 } });
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.admin.createTopics({ lines: { partitions: 4 }, counts: { partitions: 4 } });
    const start = (name: string): SupervisedProcess =>
      new SupervisedProcess(program.command(cluster.bootstrap, join(program.directory, name)));
    using one = start('one');
    using other = start('other');
    try {
      const textOf = (line: number): string => wordsOf(line).join(' ');
      const writer = new SteadyWriter({ kafka, topic: 'lines', partitions: 4, textOf, pauseMs: 1000 });
      for (const ids of [[1], [2], [1, 2, 3], [3]]) {
        // Wait until the application has made progress since the previous failure.
        const before = await countedIn(kafka);
        await expect.poll(() => countedIn(kafka), { timeout: testMs, interval: 1000 }).toBeGreaterThan(before);
        const killed = ids.map((id) => cluster.node(id));
        await Promise.all(killed.map((node) => node.signal('SIGKILL')));
        for (const node of killed) node.spawn();
        await Promise.all(killed.map((node) => node.ready()));
        one.kill('SIGKILL');
        other.kill('SIGTERM');
      }
      const lines = await writer.stop();
      const wanted = new Map<string, number>();
      for (let line = 0; line < lines; line++) {
        for (const word of wordsOf(line)) wanted.set(word, (wanted.get(word) ?? 0) + 1);
      }
      await expect.poll(() => countedIn(kafka), { timeout: testMs, interval: 2000 }).toBeGreaterThanOrEqual(lines * 3);
      // Allow time for late duplicates to appear.
      await sleep(10_000);
      expect(await countsIn(kafka)).toEqual(wanted);
    } catch (error) {
      console.log([one, other].map(({ output }) => output).join('\n---\n'));
      throw error;
    }
  },
);

/** Returns the total number of words counted so far. */
async function countedIn(kafka: Kafka): Promise<number> {
  return [...(await countsIn(kafka)).values()].reduce((sum, count) => sum + count, 0);
}

async function countsIn(kafka: Kafka): Promise<Map<string, number>> {
  const counts = new Map<string, number>();
  for await (const { messages } of kafka.consumer({ topics: ['counts'], stopAtEnd: true }).batches()) {
    for (const { key, value } of messages) counts.set(String(key), Number(String(value)));
  }
  return counts;
}
