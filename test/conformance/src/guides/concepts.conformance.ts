/** Runs the commands of the concepts page, and compares their output with the page. */
import { tidelogCommand } from '@tidelog/harness';
import { createCluster } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { codeBlocks, runSection } from '../support/documented-commands.ts';
import { requireThat } from '../support/requirements.ts';

const page = 'docs/start/concepts.md';
const withBash = requireThat(process.platform !== 'win32', 'run the shell commands on Linux or macOS');

/** Partitions are read in any order, and the note about a group's members goes to standard error. */
function linesOf(output: string): string[] {
  const lines = output.split('\n').map((line) => line.trim());
  return lines.filter((line) => !line.endsWith('has no active members.')).toSorted();
}

test('the commands of the concepts page print the documented output', withBash, async () => {
  await using cluster = await createCluster({ brokers: 3, storage: 'disk' });
  const { program, args } = tidelogCommand();
  const command = [program, ...args].map((word) => `"${word}"`).join(' ');
  const placeholders = {
    'npx tidelog': `KAFKA_BOOTSTRAP_SERVERS=${cluster.bootstrap} ${command}`,
    'data/broker-1': `"${cluster.directory}/node-1"`,
  };
  const run = (heading: string): Promise<string> => runSection(page, heading, { placeholders });

  for (const heading of ['Topics', 'Partitions', 'Offsets', 'Consumer groups']) {
    expect(linesOf(await run(heading))).toEqual(linesOf(codeBlocks(page, heading, 'text')[0]));
  }
  // Directories, leaders and IDs differ between runs.
  expect(await run('Segments')).toContain('orders-2/00000000000000000000.log');
  expect(await run('Replication')).toMatch(/LEADER +EPOCH +REPLICAS +ISR/);
  expect(await run('The controller')).toMatch(/Leader \d/);
});
