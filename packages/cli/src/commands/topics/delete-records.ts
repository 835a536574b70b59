/** `tidelog topics delete-records`: deletes the records before a given offset, like kafka-delete-records. */
import { nestPartitions, partitionName, settle } from '@tidelog/client';
import type { Command } from 'commander';
import { partitionsOf } from '../../groups/topic-specs.ts';
import { withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { confirmTopicDeletion, type ConfirmationFlags } from '../../support/confirmation.ts';
import { printJson } from '../../support/output.ts';
import { readOffsetsFile, type OffsetEntry } from '../../support/partitions-file.ts';

interface DeleteFlags extends CommonFlags, ConfirmationFlags {
  readonly before?: string;
  readonly offsetJsonFile?: string;
}

const examples = `
Examples:
  tidelog topics delete-records orders:0 --before 1000     delete offsets 0 to 999 of partition 0
  tidelog topics delete-records orders --before end        delete all records of the topic
  tidelog topics delete-records --offset-json-file file

File format: {"partitions":[{"topic":"orders","partition":0,"offset":1000}]}`;

export function addDeleteRecords(topics: Command): void {
  const command = topics
    .command('delete-records')
    .description('permanently delete the records before an offset')
    .argument('[topics...]', 'topics or partitions, such as orders or orders:0,1');
  withCommonOptions(command)
    .option('--before <offset>', 'new log start offset, or "end" to delete all records')
    .option(
      '--offset-json-file <file>',
      'JSON file with an offset per partition, as for kafka-delete-records (-1 deletes all records)',
    )
    .option('-y, --yes', 'do not prompt on a terminal')
    .addHelpText('after', examples)
    .action(remove);
}

async function remove(topics: readonly string[], flags: DeleteFlags): Promise<void> {
  const { before, offsetJsonFile: file } = flags;
  if (topics.length > 0 !== (before !== undefined) || (before === undefined) !== (file !== undefined)) {
    throw new Error('specify either topics with --before <offset>, or --offset-json-file <file>');
  }
  await withClient(flags, async (kafka) => {
    const entries =
      file === undefined
        ? (await partitionsOf(kafka, topics)).map((one): OffsetEntry => {
            return { ...one, offset: offsetOf(before ?? '') };
          })
        : readOffsetsFile(file);
    const names = [...new Set(entries.map(({ topic }) => topic))];
    await confirmTopicDeletion(kafka.cluster, { names, subject: recordsText(entries) }, flags);
    const offsets = nestPartitions(entries, ({ offset }) => (offset < 0 ? Infinity : offset));
    const { results, failures } = await settle(kafka.admin.deleteRecords(offsets));
    const rows = entries.map(({ topic, partition }) => {
      const error = failures[partitionName({ topic, partition })]?.message ?? null;
      return { topic, partition, begins: results[topic]?.[partition] ?? null, error };
    });
    if (flags.json === true) printJson(rows);
    else for (const row of rows) console.log(row.error ?? `${partitionName(row)} now starts at offset ${row.begins}.`);
    if (rows.some(({ error }) => error !== null)) process.exitCode = 1;
  });
}

function recordsText(entries: readonly OffsetEntry[]): string {
  const byOffset = Map.groupBy(entries, ({ offset }) =>
    offset < 0 ? 'all records' : `the records before offset ${offset}`,
  );
  return Array.from(byOffset, ([records, all]) => `${records} of ${all.map(partitionName).join(', ')}`).join(' and ');
}

function offsetOf(text: string): number {
  if (text === 'end') return -1;
  if (/^\d+$/.test(text)) return Number(text);
  throw new Error(`invalid --before "${text}": expected an offset or "end"`);
}
