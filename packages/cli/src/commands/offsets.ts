/** `tidelog offsets`: what Kafka's kafka-get-offsets does: where partitions begin, end, or are at a time. */
import { nestPartitions, settle, type OffsetSpec } from '@tidelog/client';
import { dateOf } from '@tidelog/operations';
import type { Command } from 'commander';
import { partitionsOf } from '../groups/topic-specs.ts';
import { noRetry } from '../support/admin.ts';
import { collect, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson } from '../support/output.ts';

interface OffsetsFlags extends CommonFlags {
  readonly topic: readonly string[];
  readonly partitions?: string;
  readonly time: string;
}

const examples = `
Examples:
  tidelog offsets orders                     where its partitions end: orders:0:1234
  tidelog offsets orders:0 --time earliest   where partition 0 begins
  tidelog offsets --time 2026-12-24T18:00Z   the first records from then on, of all topics`;

export function addOffsets(program: Command): void {
  const command = program
    .command('offsets')
    .description('print the offsets at which partitions end, begin, or are at a time')
    .argument('[topics...]', 'orders, or orders:0,1 for some partitions; all topics when none is named');
  withCommonOptions(command)
    .option('--topic <name>', 'the same (repeatable)', collect, [])
    .option('--partitions <0,1,...>', 'only these, of every topic')
    .option('--time <when>', 'latest, earliest, max-timestamp, a date, or milliseconds since 1970', 'latest')
    .addHelpText('after', examples)
    .action(show);
}

async function show(names: readonly string[], flags: OffsetsFlags): Promise<void> {
  const spec = specOf(flags.time);
  const wanted = flags.partitions?.split(',').map((text) => text.trim());
  await withClient(flags, async (kafka) => {
    const named = [...names, ...flags.topic];
    if (named.length === 0) {
      await kafka.cluster.metadata.refreshAll();
      named.push(...[...kafka.cluster.metadata.image.topics.keys()].toSorted());
    }
    const all = await partitionsOf(kafka, named);
    const partitions = all.filter(({ partition }) => wanted === undefined || wanted.includes(String(partition)));
    if (all.length > 0 && partitions.length === 0) throw new Error(`there is no partition ${flags.partitions}`);
    const specs = nestPartitions(partitions, () => spec);
    const { results } = await settle(kafka.admin.listOffsets(specs, { fallBackToLatest: false, ...noRetry }));
    const rows = partitions.map((one) => ({ ...one, offset: results[one.topic]?.[one.partition] }));
    if (flags.json === true) return printJson(rows.map((row) => ({ ...row, offset: row.offset ?? null })));
    for (const { topic, partition, offset } of rows) {
      // Without an offset a partition has no record as late as that.
      if (offset === undefined) console.error(`${topic}:${partition} has no leader now`);
      else console.log(`${topic}:${partition}:${offset < 0 ? '' : offset}`);
    }
    if (rows.some(({ offset }) => offset === undefined)) process.exitCode = 1;
  });
}

/** Kafka's tool also accepts the protocol's special timestamps. */
const namedSpecs = new Map<string, OffsetSpec>([
  ['latest', 'latest'],
  ['-1', 'latest'],
  ['earliest', 'earliest'],
  ['-2', 'earliest'],
  ['max-timestamp', 'max-timestamp'],
  ['-3', 'max-timestamp'],
]);

function specOf(text: string): OffsetSpec {
  const named = namedSpecs.get(text);
  if (named !== undefined) return named;
  const timestamp = /^-?\d+$/.test(text) ? Number(text) : new Date(text).getTime();
  if (timestamp >= 0) return dateOf(timestamp);
  throw new Error(`--time takes latest, earliest, max-timestamp, a date or milliseconds; not "${text}"`);
}
