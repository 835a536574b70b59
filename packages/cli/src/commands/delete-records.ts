/** `tidelog delete-records`: what Kafka's kafka-delete-records does: takes the oldest records of partitions away. */
import { nestPartitions, partitionName, settle, type Kafka } from '@tidelog/client';
import type { Command } from 'commander';
import { partitionsOf } from '../groups/topic-specs.ts';
import { withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson } from '../support/output.ts';
import { readOffsetsFile, type OffsetEntry } from '../support/partitions-file.ts';

interface DeleteFlags extends CommonFlags {
  readonly before?: string;
  readonly offsetJsonFile?: string;
}

const examples = `
Examples:
  tidelog delete-records orders:0 --before 1000     partition 0 begins at offset 1000 then
  tidelog delete-records orders --before end        all there is
  tidelog delete-records --offset-json-file file    {"partitions":[{"topic":"orders","partition":0,"offset":1000}]}`;

export function addDeleteRecords(program: Command): void {
  const command = program
    .command('delete-records')
    .description('delete the oldest records of partitions, for good')
    .argument('[topics...]', 'orders, or orders:0,1 for some partitions');
  withCommonOptions(command)
    .option('--before <offset>', 'what is to be the first offset, or "end" to delete all')
    .option('--offset-json-file <file>', "an offset for each partition, as Kafka's tool takes them (-1 is the end)")
    .addHelpText('after', examples)
    .action(remove);
}

async function remove(topics: readonly string[], flags: DeleteFlags): Promise<void> {
  const { before, offsetJsonFile: file } = flags;
  if (topics.length > 0 !== (before !== undefined) || (before === undefined) !== (file !== undefined)) {
    throw new Error('say topics and --before <offset>, or --offset-json-file <file>');
  }
  await withClient(flags, async (kafka) => {
    const entries =
      file === undefined
        ? (await partitionsOf(kafka, topics)).map((one): OffsetEntry => {
            return { ...one, offset: offsetOf(before ?? '') };
          })
        : readOffsetsFile(file);
    const offsets = nestPartitions(entries, ({ offset }) => (offset < 0 ? Infinity : offset));
    const { results, failures } = await settle(kafka.admin.deleteRecords(offsets));
    const rows = entries.map(({ topic, partition }) => {
      const error = failures[partitionName({ topic, partition })]?.message ?? null;
      return { topic, partition, begins: results[topic]?.[partition] ?? null, error };
    });
    if (flags.json === true) printJson(rows);
    else for (const row of rows) console.log(row.error ?? `${partitionName(row)} begins at offset ${row.begins} now.`);
    if (rows.some(({ error }) => error !== null)) process.exitCode = 1;
  });
}

function offsetOf(text: string): number {
  if (text === 'end') return -1;
  if (/^\d+$/.test(text)) return Number(text);
  throw new Error(`--before takes an offset, or "end"; not "${text}"`);
}
