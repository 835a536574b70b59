/**
 * Tests Apache Kafka's Java tools against Tidelog: the console producer and consumer, DumpLogSegments on files that
 * Tidelog wrote, and the admin tools.
 */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, describe, expect, inject, test } from 'vitest';
import { java } from '../support/java.ts';
import { digestOf, writeLines } from '../support/records.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { scaled } from '../support/scale.ts';
import { startCluster } from '../support/start-cluster.ts';

const count = scaled(20_000, 200_000);
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
/** The codecs tested with Java. The short run uses only one, because each JVM takes seconds of CPU time to start. */
const byJava = scaled(['lz4'], codecs);
/** Matches the problems that DumpLogSegments reports for a file. */
const problemPattern = /mismatch|corrupt|invalid|exception|not found/i;

describe("Apache Kafka's tools", requireTools('kafka', 'kcat'), () => {
  let cluster: ProcessCluster;
  let directory: string;
  let input: string;
  let digest: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'tidelog-java-'));
    input = join(directory, 'input');
    digest = writeLines(input, count);
    cluster = await startCluster({ brokers: 1 });
  });

  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true, force: true });
  });

  const produce = (topic: string, codec: string): Promise<string> => {
    const properties = ['--command-property', `compression.type=${codec}`, '--command-property', 'linger.ms=20'];
    const args = ['--bootstrap-server', cluster.bootstrap, '--topic', topic, ...properties];
    return runProgram({ ...java('org.apache.kafka.tools.ConsoleProducer', ...args), stdin: input });
  };

  const consume = async (topic: string): Promise<string> => {
    const stdout = join(directory, `${topic}.out`);
    const from = ['--partition', '0', '--offset', 'earliest', '--max-messages', String(count)];
    const args = ['--bootstrap-server', cluster.bootstrap, '--topic', topic, ...from];
    await runProgram({ ...java('org.apache.kafka.tools.consumer.ConsoleConsumer', ...args), stdout });
    const found = digestOf(stdout);
    rmSync(stdout);
    return found;
  };

  test.each(byJava)('the console consumer reads what the console producer wrote with %s', async (codec) => {
    await produce(`java-${codec}`, codec);
    expect(await consume(`java-${codec}`)).toBe(digest);
  });

  test('DumpLogSegments finds no problems in the log and index files', async () => {
    for (const codec of codecs.filter((one) => !byJava.includes(one))) {
      const args = ['-b', cluster.bootstrap, '-P', '-t', `java-${codec}`, '-p', '0', '-z', codec, '-l', input];
      await runProgram({ program: 'kcat', args });
    }
    const node = cluster.node(1);
    expect(await node.signal('SIGTERM')).toBe(0);
    const topics = readdirSync(node.dataDirectory).filter((name) => name.startsWith('java-'));
    expect(topics.length).toBe(codecs.length);
    const files = topics.flatMap((topic) => {
      const names = readdirSync(join(node.dataDirectory, topic));
      return names.filter((name) => /\.(log|index|timeindex|snapshot)$/.test(name)).map((name) => join(topic, name));
    });
    const list = files.map((name) => join(node.dataDirectory, name)).join(',');
    for (const what of ['--deep-iteration', '--index-sanity-check']) {
      const printed = await runProgram(java('org.apache.kafka.tools.DumpLogSegments', what, '--files', list));
      expect(printed).toContain('java-zstd-0');
      expect(printed).not.toMatch(problemPattern);
    }
  });

  test('kafka-topics and kafka-metadata-quorum describe the cluster', async () => {
    const of = ['--bootstrap-server', inject('bootstrap')];
    const what = ['--topic', 'java-described', '--partitions', '2', '--replication-factor', '3'];
    await runProgram(java('org.apache.kafka.tools.TopicCommand', ...of, '--create', ...what));
    const status = await runProgram(
      java('org.apache.kafka.tools.MetadataQuorumCommand', ...of, 'describe', '--status'),
    );
    expect(status).toMatch(/^ClusterId:\s+conformance-cluster-01w/m);
    expect(status).toMatch(/^LeaderId:\s+[123]$/m);
    expect(status).toMatch(/^CurrentVoters:.*"id": 1.*"id": 2.*"id": 3/m);
  });
});
