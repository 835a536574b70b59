/** Reads skipped offsets with the Go and Python clients. offset-gaps.conformance.ts has the others. */
import { join } from 'node:path';
import { toolPath, type ProcessCluster } from '@tidelog/harness';
import { afterAll, beforeAll, test } from 'vitest';
import { checkGapReader, startGapCluster } from '../support/gap-reader.ts';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';

const programs = join(import.meta.dirname, '../programs');
let cluster: ProcessCluster;

beforeAll(async () => (cluster = await startGapCluster()));
afterAll(async () => await cluster?.[Symbol.asyncDispose]());

test.for(['franz-go', 'sarama', 'kafka-go'])('%s reads across offset gaps', requireTools('go'), async (name) => {
  const program = join(cluster.node(1).directory, 'print-records');
  await runProgram({ program: 'go', args: ['build', '-o', program], cwd: join(programs, 'print-records-go') });
  await checkGapReader(cluster, name, { program, args: [name, cluster.bootstrap, name] });
});

test('aiokafka reads across offset gaps', requireTools('aiokafka'), async () => {
  const args = [join(programs, 'print-records.py'), cluster.bootstrap, 'aiokafka'];
  const environment = { PYTHONPATH: toolPath('aiokafka') };
  await checkGapReader(cluster, 'aiokafka', { program: 'python3', args, environment });
});
