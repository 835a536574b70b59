/**
 * `tidelog leader-election`: what Kafka's kafka-leader-election does. A preferred election gives partitions back to
 * their first replica; an unclean one gives a partition without a leader to a replica that may lack records, which are
 * then lost.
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
import { withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson } from '../support/output.ts';
import { readPartitionsFile } from '../support/partitions-file.ts';

interface Flags extends CommonFlags {
  readonly electionType: 'preferred' | 'unclean';
  readonly topic?: string;
  readonly partition?: string;
  readonly allTopicPartitions?: boolean;
  readonly pathToJsonFile?: string;
}

interface Outcome {
  /** `orders-0` */
  readonly partition: string;
  readonly isElected: boolean;
  /** Null where a leader was elected, and where none had to be. */
  readonly error: string | null;
}

export function addLeaderElection(program: Command): void {
  withCommonOptions(program.command('leader-election').description('elect leaders of partitions'))
    .requiredOption(
      '--election-type <preferred|unclean>',
      'unclean: of partitions without a leader; may lose data',
      electionType,
    )
    .option('--topic <name>', 'of the partition')
    .option('--partition <n>', 'the partition of --topic')
    .option('--all-topic-partitions', 'every partition that needs it')
    .option('--path-to-json-file <path>', 'the partitions of a file: {"partitions":[{"topic":"orders","partition":0}]}')
    .action((flags: Flags) => withClient(flags, (kafka) => elect(kafka, flags)));
}

function electionType(text: string): string {
  const type = text.toLowerCase();
  if (type !== 'preferred' && type !== 'unclean') throw new Error('--election-type takes preferred or unclean');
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
  return error ?? `${partition}: ${isElected ? 'a leader was elected' : 'has the leader it should have'}.`;
}

/** Exactly one of the three ways to say which; undefined for all that need it. */
function wantedPartitions(flags: Flags): PartitionsByTopic | undefined {
  const { topic, partition, allTopicPartitions, pathToJsonFile } = flags;
  const ways = [topic !== undefined, allTopicPartitions === true, pathToJsonFile !== undefined];
  if (ways.filter(Boolean).length !== 1) {
    throw new Error('say which partitions: --topic with --partition, --all-topic-partitions or --path-to-json-file');
  }
  if (topic !== undefined) {
    if (partition === undefined || !/^\d+$/.test(partition)) throw new Error('--topic needs --partition <n>');
    return { [topic]: [Number(partition)] };
  }
  if (pathToJsonFile === undefined) return undefined;
  return partitionsByTopic(readPartitionsFile(pathToJsonFile, { replicas: false }));
}
