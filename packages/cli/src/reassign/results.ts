/** Prints the result of starting or canceling reassignments, one line per partition. */
import type { KafkaError } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';
import type { CommonFlags } from '../support/common-options.ts';
import { printJson } from '../support/output.ts';
import type { PartitionEntry } from '../support/partitions-file.ts';

interface Outcome {
  readonly entries: readonly TopicPartition[];
  readonly rejected: Readonly<Record<string, KafkaError>>;
  readonly before?: readonly PartitionEntry[];
}

export function printResults(flags: CommonFlags, done: string, { entries, rejected, before }: Outcome): void {
  const results = entries.map(({ topic, partition }) => {
    return { topic, partition, error: rejected[`${topic}-${partition}`]?.message ?? null };
  });
  if (flags.json === true) printJson({ results, before });
  else for (const { topic, partition, error } of results) console.log(error ?? `${topic}-${partition}: ${done}.`);
  if (results.some(({ error }) => error !== null)) process.exitCode = 1;
}
