/**
 * `tidelog topics leader-election`: the equivalent of kafka-leader-election. A preferred election moves leadership back
 * to the first replica. An unclean election gives an offline partition to an out-of-sync replica, which can lose
 * records.
 */
import {
  partitionName,
  partitionsByTopic,
  settle,
  topicPartitions,
  type Kafka,
  type PartitionsByTopic,
} from '@tidelog/client';
import type { Command } from 'commander';
import { withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { printJson } from '../../support/output.ts';
import { readPartitionsFile } from '../../support/partitions-file.ts';

interface Flags extends CommonFlags {
  readonly electionType: 'preferred' | 'unclean';
  readonly topic?: string;
  readonly partition?: string;
  readonly allTopicPartitions?: boolean;
  readonly pathToJsonFile?: string;
}

interface Outcome {
  /** The partition name, such as `orders-0`. */
  readonly partition: string;
  readonly isElected: boolean;
  /** The reason why the election failed, or null if a leader was elected or no election was needed. */
  readonly error: string | null;
}

export function addLeaderElection(topics: Command): void {
  withCommonOptions(topics.command('leader-election').description('trigger a preferred or unclean leader election'))
    .requiredOption(
      '--election-type <preferred|unclean>',
      'election type; an unclean election applies only to partitions without a leader and may lose data',
      electionType,
    )
    .option('--topic <name>', 'topic name (requires --partition)')
    .option('--partition <n>', 'partition number')
    .option('--all-topic-partitions', 'run the election for all partitions that need one')
    .option(
      '--path-to-json-file <path>',
      'file that lists partitions: {"partitions":[{"topic":"orders","partition":0}]}',
    )
    .action((flags: Flags) => withClient(flags, (kafka) => elect(kafka, flags)));
}

function electionType(text: string): string {
  const type = text.toLowerCase();
  if (type !== 'preferred' && type !== 'unclean')
    throw new Error('invalid --election-type: expected preferred or unclean');
  return type;
}

async function elect(kafka: Kafka, flags: Flags): Promise<void> {
  const partitions = wantedPartitions(flags);
  const named = topicPartitions(partitions ?? {}).map(partitionName);
  const { results, failures } = await settle(kafka.admin.electLeaders(flags.electionType, { partitions }));
  const elected = results.map(partitionName);
  if (Object.keys(failures).length > 0) process.exitCode = 1;
  const outcomes = [...new Set([...named, ...elected, ...Object.keys(failures)])].map((partition): Outcome => {
    return { partition, isElected: elected.includes(partition), error: failures[partition]?.message ?? null };
  });
  if (flags.json === true) return printJson(outcomes);
  for (const outcome of outcomes) console.log(lineOf(outcome));
  if (outcomes.length === 0) console.log('No partition needed an election.');
}

function lineOf({ partition, isElected, error }: Outcome): string {
  return error ?? `${partition}: ${isElected ? 'a leader was elected' : 'no election was needed'}.`;
}

/** Returns the partitions that the options select, or undefined for --all-topic-partitions. */
function wantedPartitions(flags: Flags): PartitionsByTopic | undefined {
  const { topic, partition, allTopicPartitions, pathToJsonFile } = flags;
  const ways = [topic !== undefined, allTopicPartitions === true, pathToJsonFile !== undefined];
  if (ways.filter(Boolean).length !== 1) {
    throw new Error('specify exactly one of --topic with --partition, --all-topic-partitions or --path-to-json-file');
  }
  if (topic !== undefined) {
    if (partition === undefined || !/^\d+$/.test(partition)) throw new Error('--topic requires --partition <n>');
    return { [topic]: [Number(partition)] };
  }
  if (pathToJsonFile === undefined) return undefined;
  return partitionsByTopic(readPartitionsFile(pathToJsonFile, { replicas: false }));
}
