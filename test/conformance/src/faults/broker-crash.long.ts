/** Kills the only broker while kcat, kafkajs and @tidelog/kafkajs produce a million records. */
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ProcessCluster } from '@tidelog/harness';
import kafkajs, { type Admin } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { clientOf, consume, kafkajsPackages, produce } from '../support/kafkajs-lines.ts';
import { writeLines } from '../support/records.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { startCluster } from '../support/start-cluster.ts';

const count = 1_000_000;
const directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-crash-'));
const input = join(directory.path, 'input');
let digest: string;

beforeAll(() => {
  digest = writeLines(input, count);
});

afterAll(() => directory.remove());

describe('kcat', requireTools('kcat'), () => {
  test.each(['none', 'gzip', 'snappy', 'lz4', 'zstd'])(
    'a broker crash while producing with %s does not lose, duplicate or reorder acknowledged records',
    async (codec) => {
      await using cluster = await startCluster({ brokers: 1 });
      const node = cluster.node(1);
      const topic = `killed-${codec}`;
      const stderrFile = join(directory.path, `${topic}.err`);
      // kcat exits when its only broker dies. Until then, -v -v -v makes it log every acknowledged offset.
      const args = ['-b', cluster.bootstrap, '-P', '-t', topic, '-p', '0', '-z', codec, '-l', '-v', '-v', '-v'];
      const flags = ['-X', 'enable.idempotence=true', '-X', 'linger.ms=2'];
      const producing = runProgram({
        program: 'kcat',
        args: [...args, ...flags, input],
        stderr: stderrFile,
        mayFail: true,
      });
      await waitForKcatRecords(cluster, topic);
      await node.signal('SIGKILL');
      await producing;
      node.spawn();
      await node.ready();
      const acknowledged = lastAcknowledged(stderrFile);
      const stdout = join(directory.path, `${topic}.out`);
      const consumeArgs = ['-b', cluster.bootstrap, '-C', '-t', topic, '-p', '0', '-o', 'beginning', '-e', '-q'];
      await runProgram({ program: 'kcat', args: consumeArgs, stdout });
      const found = readFileSync(stdout);
      const lines = found.reduce((sum, byte) => sum + (byte === 10 ? 1 : 0), 0);
      expect(acknowledged).toBeGreaterThan(0);
      expect(lines).toBeGreaterThan(acknowledged);
      expect(readFileSync(input).subarray(0, found.length).equals(found)).toBe(true);
    },
  );
});

describe.each(kafkajsPackages)('%s', (client, library) => {
  test('a group consumes a million records before and after a broker crash', async () => {
    await using cluster = await startCluster({ brokers: 1 });
    const alone = clientOf(library, cluster.bootstrap);
    const topic = `${client}-million`;
    await produce(alone, topic, input, kafkajs.CompressionTypes.None);
    expect(await consume(alone, topic, 'before', count)).toBe(digest);
    const node = cluster.node(1);
    await node.signal('SIGKILL');
    node.spawn();
    await node.ready();
    expect(await consume(alone, topic, 'after', count)).toBe(digest);
  });

  test('an idempotent producer writes each record exactly once across a broker crash', async () => {
    await using cluster = await startCluster({ brokers: 1 });
    const alone = clientOf(library, cluster.bootstrap);
    const topic = `${client}-killed`;
    const observer = alone.admin();
    await observer.connect();
    await observer.createTopics({ topics: [{ topic, numPartitions: 1 }] });
    const options = { idempotent: true, maxInFlightRequests: 1 };
    const producing = produce(alone, topic, input, kafkajs.CompressionTypes.None, options);
    await waitForRecords(observer, topic, count / 10);
    const node = cluster.node(1);
    await node.signal('SIGKILL');
    node.spawn();
    await node.ready();
    await producing;
    await observer.disconnect();
    expect(await consume(alone, topic, 'killed', count)).toBe(digest);
  });
});

function lastAcknowledged(path: string): number {
  const text = readFileSync(path, 'utf8');
  let last = -1;
  for (const match of text.matchAll(/delivered .*\(offset (\d+)\)/g)) last = Math.max(last, Number(match[1]));
  return last;
}

/** Waits until a twentieth of the records has been written. */
async function waitForKcatRecords(cluster: ProcessCluster, topic: string): Promise<void> {
  for (;;) {
    const args = ['-b', cluster.bootstrap, '-Q', '-t', `${topic}:0:-1`];
    const response = await runProgram({ program: 'kcat', args }).catch(() => '');
    if (Number(/offset (\d+)/.exec(response)?.[1] ?? 0) > count / 20) return;
  }
}

async function waitForRecords(admin: Admin, topic: string, records: number): Promise<void> {
  for (;;) {
    const [partition] = await admin.fetchTopicOffsets(topic);
    if (Number(partition?.high ?? 0) > records) return;
  }
}
