/**
 * `tidelog topics offsets`: prints the earliest, latest or timestamp-based offsets of partitions, like
 * kafka-get-offsets.
 */
import { parseDate } from '@tidelog/base/typed-input';
import { nestPartitions, settle, type Kafka, type OffsetSpec } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';
import { dateOf } from '@tidelog/operations';
import type { Command } from 'commander';
import { findPartitions } from '../../groups/topic-specs.ts';
import { explainLostBroker, isDisconnection, noRetry } from '../../support/admin.ts';
import { collect, withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { confirmTime } from '../../support/dates.ts';
import { printFailures, printJson } from '../../support/output.ts';
import { isTopicPattern, partitionMatcher, topicMatcher } from '../../support/topic-patterns.ts';

interface OffsetsFlags extends CommonFlags {
  readonly topic: readonly string[];
  readonly partitions?: string;
  readonly topicPartitions?: string;
  readonly excludeInternalTopics?: boolean;
  readonly time: string;
}

const specNames = 'latest, earliest, max-timestamp, earliest-local, latest-tiered, earliest-pending-upload';

const examples = `
Examples:
  tidelog topics offsets orders                     latest offsets, printed as topic:partition:offset
  tidelog topics offsets orders:0 --time earliest   earliest offset of partition 0
  tidelog topics offsets --time 2026-12-24T18:00Z   first offsets at or after a time, for all topics`;

export function addOffsets(topics: Command): void {
  const command = topics
    .command('offsets')
    .description('print the latest, earliest or timestamp-based offsets of partitions')
    .argument('[topics...]', 'topics or partitions, such as orders or orders:0,1 (default: all topics)');
  withCommonOptions(command)
    .option(
      '--topic <name>',
      'topic name or regular expression (repeatable; alternative to the arguments)',
      collect,
      [],
    )
    .option('--partitions <0,1,...>', 'include only these partitions of each topic')
    .option('--topic-partitions <a:0,b:1-3,...>', 'topic patterns with a partition or a range, whose end is excluded')
    .option('--exclude-internal-topics', 'omit internal topics such as __consumer_offsets')
    .option('--time <when>', `${specNames}, a date, or a Unix timestamp in ms`, 'latest')
    .addHelpText('after', examples)
    .action(show);
}

async function show(names: readonly string[], flags: OffsetsFlags): Promise<void> {
  const spec = specOf(flags.time);
  confirmTime('--time', flags.time, 'reads');
  await withClient(flags, async (kafka) => {
    const partitions = await selectPartitions(kafka, [...names, ...flags.topic], flags);
    const specs = nestPartitions(partitions, () => spec);
    const list = () => settle(kafka.admin.listOffsets(specs, { fallBackToLatest: false, ...noRetry }));
    const first = await list();
    // Only a leader can respond. The second attempt looks up whether another broker has taken over.
    const { results, failures } = Object.values(first.failures).some(isDisconnection) ? await list() : first;
    const rows = partitions.map((one) => ({ ...one, offset: results[one.topic]?.[one.partition] }));
    printFailures(Object.values(failures).map((error) => explainLostBroker(kafka, error)));
    if (flags.json === true) return printJson(rows.map((row) => ({ ...row, offset: row.offset ?? null })));
    for (const { topic, partition, offset } of rows) {
      // A negative offset means that no record is at or after the timestamp, and is printed as empty.
      if (offset !== undefined) console.log(`${topic}:${partition}:${offset < 0 ? '' : offset}`);
    }
  });
}

/** Returns the selected partitions that exist, and reports the names that select nothing. */
async function selectPartitions(
  kafka: Kafka,
  named: readonly string[],
  flags: OffsetsFlags,
): Promise<TopicPartition[]> {
  const { topicPartitions: rules, partitions: numbers } = flags;
  if (rules !== undefined && (named.length > 0 || numbers !== undefined)) {
    throw new Error('--topic-partitions cannot be combined with topics or --partitions');
  }
  const isPattern = (text: string): boolean => !text.includes(':') && isTopicPattern(text);
  const needsList = named.length === 0 || named.some(isPattern);
  const existing = needsList ? await kafka.admin.listTopics({ internal: flags.excludeInternalTopics !== true }) : [];
  const expanded = named.flatMap((text) => {
    const found = isPattern(text) ? existing.filter(topicMatcher(text)) : [text];
    if (found.length === 0) printFailures([new Error(`no topic matches "${text}"`)]);
    return found;
  });
  const { partitions: all, errors } = await findPartitions(kafka, named.length === 0 ? existing : expanded);
  printFailures(errors);
  if (rules !== undefined) {
    const matching = all.filter(partitionMatcher(rules));
    if (matching.length === 0) throw new Error(`no partition matches --topic-partitions "${rules}"`);
    return matching;
  }
  const wanted = numbers?.split(',').map((text) => text.trim());
  const partitions = all.filter(({ partition }) => wanted === undefined || wanted.includes(String(partition)));
  if (all.length > 0 && partitions.length === 0) throw new Error(`partition ${numbers} does not exist`);
  return partitions;
}

/**
 * The offsets that can be selected by name. As in Kafka's tool, the protocol's special negative timestamps are accepted
 * too.
 */
const namedSpecs = new Map<string, OffsetSpec>([
  ['latest', 'latest'],
  ['-1', 'latest'],
  ['earliest', 'earliest'],
  ['-2', 'earliest'],
  ['max-timestamp', 'max-timestamp'],
  ['-3', 'max-timestamp'],
  ['earliest-local', 'earliest-local'],
  ['-4', 'earliest-local'],
  ['latest-tiered', 'latest-tiered'],
  ['-5', 'latest-tiered'],
  ['earliest-pending-upload', 'earliest-pending-upload'],
  ['-6', 'earliest-pending-upload'],
]);

function specOf(text: string): OffsetSpec {
  const named = namedSpecs.get(text);
  if (named !== undefined) return named;
  const timestamp = /^-?\d+$/.test(text) ? Number(text) : parseDate(text);
  if (timestamp >= 0) return dateOf(timestamp);
  throw new Error(`invalid --time "${text}": expected ${specNames}, a valid ISO 8601 date or a timestamp in ms`);
}
