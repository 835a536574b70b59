/** `tidelog storage strays` and `tidelog storage adopt`: list `-stray` directories and make their records readable. */
import { basename, resolve } from 'node:path';
import { bytesText, counted, createNodeWorld } from '@tidelog/base';
import { parseStrayDirectory } from '@tidelog/log';
import { adoptStray, findStrays } from '@tidelog/server';
import type { Command } from 'commander';
import { configHelp, readConfig } from '../node/node-config.ts';
import { printJson, printNone, printTable } from '../support/output.ts';

const adoptHelp = `
First create the topic with this broker as the only replica of each partition, then stop the broker.
The stray directories are not changed. See docs/operate/disaster-recovery.md.

Example:
  tidelog storage adopt -c server.properties /var/lib/tidelog/orders-*-stray`;

export function addStrayCommands(storage: Command): void {
  storage
    .command('strays')
    .description('list the partition directories that were renamed to -stray')
    .option('-c, --config <file>', configHelp)
    .option('--json', 'print the output as JSON')
    .action(list);
  storage
    .command('adopt')
    .description('copy the records of -stray directories into the empty partitions of a stopped broker')
    .argument('<directory...>', 'paths of the -stray directories')
    .option('-c, --config <file>', configHelp)
    .option('--topic <name>', 'target topic (default: the topic in the directory name)')
    .addHelpText('after', adoptHelp)
    .action(adopt);
}

async function list(flags: { config?: string; json?: boolean }): Promise<void> {
  const { disk } = createNodeWorld();
  const { logDirs } = readConfig(flags.config);
  const strays = (await Promise.all(logDirs.map((directory) => findStrays(disk, directory)))).flat();
  if (flags.json === true) return printJson(strays);
  if (strays.length === 0) return printNone('No stray directories.');
  printTable(strays, [
    { title: 'TOPIC', value: ({ topic }) => topic },
    { title: 'PARTITION', value: ({ partition }) => partition, right: true },
    { title: 'SIZE', value: ({ sizeInBytes }) => bytesText(sizeInBytes), right: true },
    { title: 'PATH', value: ({ path }) => path },
  ]);
}

async function adopt(directories: readonly string[], flags: { config?: string; topic?: string }): Promise<void> {
  const node = { world: createNodeWorld(), config: readConfig(flags.config) };
  const strays = directories.map((directory) => {
    const path = resolve(directory);
    const origin = parseStrayDirectory(basename(path));
    if (origin === undefined)
      throw new Error(`${path} is not a stray directory: expected <topic>-<partition>.<id>-stray`);
    return { path, topic: flags.topic ?? origin.topic, partition: origin.partition };
  });
  for (const { path, topic, partition } of strays) {
    const adopted = await adoptStray(node, path, { topic, partition });
    const { startOffset, endOffset, corruptBatches, abortedTransactions } = adopted;
    const notes = [
      endOffset === startOffset ? 'no records' : `adopted offsets ${startOffset} to ${endOffset - 1}`,
      ...(abortedTransactions > 0 ? [`aborted ${counted(abortedTransactions, 'open transaction')}`] : []),
      ...(corruptBatches > 0 ? [`corrupt batches left out: ${corruptBatches}`] : []),
    ];
    console.log(`${topic}-${partition}: ${notes.join('; ')} (from ${path})`);
  }
}
