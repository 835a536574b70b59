/** Reads skipped offsets with the clients that CI has. offset-gaps.long.ts has the others. */
import { join } from 'node:path';
import type { ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, test } from 'vitest';
import { checkGapReader, startGapCluster } from '../support/gap-reader.ts';
import { java } from '../support/java.ts';
import { requireTools } from '../support/requirements.ts';

let cluster: ProcessCluster;

beforeAll(async () => (cluster = await startGapCluster()));
afterAll(async () => await cluster?.[Symbol.asyncDispose]());

test.for(['kafkajs', 'drop-in', 'tidelog', 'tidelog-share'])('%s reads across offset gaps', async (name) => {
  const script = join(import.meta.dirname, '../programs/print-records.ts');
  const args = ['--conditions=source', script, name, cluster.bootstrap, name];
  await checkGapReader(cluster, name, { program: process.execPath, args });
});

test('librdkafka reads across offset gaps', requireTools('kcat'), async () => {
  const args = ['-b', cluster.bootstrap, '-q', '-u', '-f', 'Offset:%o\t%s\n', '-G', 'kcat', 'kcat'];
  await checkGapReader(cluster, 'kcat', { program: 'kcat', args });
});

test.for([
  ['java', 'ConsoleConsumer'],
  ['java-share', 'ConsoleShareConsumer'],
] as const)('%s reads across offset gaps', requireTools('kafka'), async ([name, tool]) => {
  const target = ['--bootstrap-server', cluster.bootstrap, '--topic', name, '--group', name];
  const command = java(
    `org.apache.kafka.tools.consumer.${tool}`,
    ...target,
    '--formatter-property',
    'print.offset=true',
  );
  await checkGapReader(cluster, name, command);
});
