/** The `delete` and `delete-offsets` subcommands of `tidelog groups`. They print one line per item. */
import { partitionName, partitionsByTopic, settle, type Kafka } from '@tidelog/client';
import type { CommonFlags } from '../support/common-options.ts';
import { printJson } from '../support/output.ts';
import { selectKind, shareGroupsAmong, type SelectedGroups, type TypeFlags } from './group-selection.ts';
import { partitionsOf } from './topic-specs.ts';

export interface DeleteOffsetsFlags extends TypeFlags {
  readonly group?: string;
  readonly topic: string[];
}

/** DeleteGroups deletes a group of any type, so each kind first excludes the groups of the other. */
export async function deleteGroups(
  kafka: Kafka,
  flags: CommonFlags,
  { kind, groupIds }: SelectedGroups,
): Promise<void> {
  const remove = kind === 'share' ? deleteShareGroups : deleteConsumerGroups;
  printDeletions(flags, await remove(kafka, groupIds));
}

async function deleteShareGroups({ admin }: Kafka, names: readonly string[]): Promise<Deletions> {
  const described = await settle(admin.describeShareGroups(names));
  const deleted = await settle(admin.deleteShareGroups(Object.keys(described.results)));
  const failures = { ...described.failures, ...deleted.failures };
  return { names, failures, done: (name) => `Deleted share group ${name}.` };
}

async function deleteConsumerGroups(kafka: Kafka, names: readonly string[]): Promise<Deletions> {
  const shareGroups = await shareGroupsAmong(kafka, names);
  const excluded = shareGroups.map(
    (name) => [name, new Error(`${name} is a share group, and was not deleted.`)] as const,
  );
  const deleted = await settle(kafka.admin.deleteConsumerGroups(names.filter((name) => !shareGroups.includes(name))));
  const failures = { ...Object.fromEntries(excluded), ...deleted.failures };
  return { names, failures, done: (name) => `Deleted group ${name}.` };
}

export async function deleteOffsets(kafka: Kafka, group: string, flags: DeleteOffsetsFlags): Promise<void> {
  if (flags.topic.length === 0) throw new Error('specify a topic with --topic <name>');
  const kind = await selectKind(kafka, [group], flags);
  const remove = kind === 'share' ? deleteShareOffsets : deleteConsumerOffsets;
  printDeletions(flags, await remove(kafka, group, flags.topic));
}

async function deleteShareOffsets({ admin }: Kafka, group: string, topics: readonly string[]): Promise<Deletions> {
  if (topics.some((topic) => topic.includes(':'))) {
    throw new Error("a share group's offsets are deleted for a whole topic: remove the partitions from --topic");
  }
  const { failures } = await settle(admin.deleteShareGroupOffsets(group, topics));
  return { names: topics, failures, done: (topic) => `Deleted the offsets of topic ${topic}.` };
}

async function deleteConsumerOffsets(kafka: Kafka, group: string, topics: readonly string[]): Promise<Deletions> {
  const partitions = await partitionsOf(kafka, topics);
  const { failures } = await settle(kafka.admin.deleteConsumerGroupOffsets(group, partitionsByTopic(partitions)));
  return { names: partitions.map(partitionName), failures, done: (name) => `Deleted the offset of ${name}.` };
}

interface Deletions {
  readonly names: readonly string[];
  readonly failures: Readonly<Record<string, Error>>;
  /** Returns the line for an item that was deleted. */
  readonly done: (name: string) => string;
}

function printDeletions(flags: CommonFlags, { names, failures, done }: Deletions): void {
  const shown = names.map((what) => ({ what, error: failures[what]?.message ?? null }));
  if (flags.json === true) printJson(shown);
  else for (const { what, error } of shown) console.log(error ?? done(what));
  if (shown.some(({ error }) => error !== null)) process.exitCode = 1;
}
