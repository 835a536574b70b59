/**
 * The `reset-offsets` subcommand of `tidelog groups`. It computes and prints the new offset
 * of each partition, and commits it with --execute. The coordinator accepts that only while the group has no members.
 */
import { parseDate } from '@tidelog/base/typed-input';
import { KafkaError, partitionName, settle, type Kafka } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/base';
import { readTextFile } from '@tidelog/base/text-file';
import { durationMs } from '@tidelog/base/units';
import { commitOffsetReset, planOffsetReset, type GroupKind, type ResetTarget } from '@tidelog/operations';
import type { OffsetChange } from '@tidelog/operations/views';
import { confirmTime } from '../support/dates.ts';
import { printLines } from '../support/escaped-console.ts';
import { printFailures, printJson, printTable } from '../support/output.ts';
import type { GroupFlags, SelectedGroups } from './group-selection.ts';
import { csvLine, parseOffsetsCsv } from './offsets-csv.ts';
import { partitionsOf } from './topic-specs.ts';

export interface ResetFlags extends GroupFlags {
  readonly topic: string[];
  readonly allTopics?: boolean;
  readonly toEarliest?: boolean;
  readonly toLatest?: boolean;
  readonly toCurrent?: boolean;
  readonly toOffset?: string;
  readonly shiftBy?: string;
  readonly toDatetime?: string;
  readonly byDuration?: string;
  readonly fromFile?: string;
  readonly export?: boolean;
  readonly dryRun?: boolean;
  readonly execute?: boolean;
}

interface ResetRow extends TopicPartition {
  readonly group: string;
  readonly newOffset: number;
  /** The reason why the commit failed, null if it succeeded, or undefined in a dry run. */
  readonly error: string | null | undefined;
}

export async function reset(kafka: Kafka, flags: ResetFlags, groups: SelectedGroups): Promise<void> {
  const { kind, groupIds } = groups;
  if (flags.execute === true && flags.dryRun === true) throw new Error('specify only one of --execute and --dry-run');
  if (flags.export === true && flags.json === true) throw new Error('specify only one of --export and --json');
  // Plan all groups first, so that an invalid reset is rejected before any offset is committed.
  const plans = await (flags.fromFile === undefined
    ? planFromOptions(kafka, flags, groups)
    : planFromFile(kafka, flags.fromFile, groups));
  const rows: ResetRow[] = [];
  for (const [group, plan] of plans) {
    const errorOf = flags.execute === true ? await commit(kafka, { kind, groupId: group }, plan) : undefined;
    for (const { topic, partition, after: newOffset } of plan) {
      rows.push({ group, topic, partition, newOffset, error: errorOf?.({ topic, partition }) });
    }
  }
  if (flags.export === true) printCsv(rows, groupIds);
  else print(rows, flags);
  if (rows.some(({ error }) => typeof error === 'string')) process.exitCode = 1;
}

type Plans = Map<string, OffsetChange[]>;

/** Commits a plan. Returns a function that gives the error of a partition, or null if its offset was committed. */
async function commit(
  { admin }: Kafka,
  group: { readonly kind: GroupKind; readonly groupId: string },
  plan: readonly OffsetChange[],
): Promise<(partition: TopicPartition) => string | null> {
  try {
    const { failures } = await settle(commitOffsetReset(admin, group, plan));
    return (partition) => failures[partitionName(partition)]?.message ?? null;
  } catch (error) {
    // A failure of one group must not hide the results of the groups that were already reset.
    if (error instanceof KafkaError) return () => error.message;
    throw error;
  }
}

async function planFromOptions(kafka: Kafka, flags: ResetFlags, groups: SelectedGroups): Promise<Plans> {
  const target = targetOf(flags, Date.now());
  confirmTime('--to-datetime', flags.toDatetime, 'changes');
  if ((flags.allTopics === true) === flags.topic.length > 0) throw new Error('specify either --topic or --all-topics');
  const partitions = flags.allTopics === true ? undefined : await partitionsOf(kafka, flags.topic);
  return await planOffsetReset(kafka.admin, { ...groups, target, partitions });
}

/** Plans the offsets in a CSV file. Like `--to-offset`, it clamps each of them to the available range. */
async function planFromFile({ admin }: Kafka, path: string, { kind, groupIds }: SelectedGroups): Promise<Plans> {
  const lines = parseOffsetsCsv(readTextFile(path), path, groupIds);
  if (groupIds.length > 1 && lines.some(({ group }) => group === undefined)) {
    throw new Error(`${path}: to reset several groups, every line must be group,topic,partition,offset`);
  }
  const plans: Plans = new Map();
  for (const groupId of groupIds) {
    const own = lines.filter(({ group = groupId }) => group === groupId);
    if (own.length === 0) {
      printFailures([new Error(`${path} has no offsets for group ${groupId}`)]);
      continue;
    }
    const wanted = new Map(own.map((line) => [partitionName(line), line]));
    const partitions = [...wanted.values()];
    const request = { kind, groupIds: [groupId], target: { kind: 'earliest' }, partitions } as const;
    const toStart = (await planOffsetReset(admin, request)).get(groupId) ?? [];
    const plan = toStart.map((change) => {
      const offset = wanted.get(partitionName(change))?.offset ?? change.after;
      return { ...change, after: Math.min(change.end, Math.max(change.after, offset)) };
    });
    plans.set(groupId, plan);
  }
  return plans;
}

/** Returns the reset target that the options select. Throws unless they select exactly one. */
export function targetOf(flags: Partial<ResetFlags>, now: number): ResetTarget {
  const targets: ResetTarget[] = [];
  if (flags.toEarliest === true) targets.push({ kind: 'earliest' });
  if (flags.toLatest === true) targets.push({ kind: 'latest' });
  if (flags.toCurrent === true) targets.push({ kind: 'current' });
  if (flags.toOffset !== undefined) targets.push({ kind: 'offset', offset: Number(flags.toOffset) });
  if (flags.shiftBy !== undefined) targets.push({ kind: 'shift', by: Number(flags.shiftBy) });
  if (flags.toDatetime !== undefined) targets.push({ kind: 'time', timestamp: timeMs(flags.toDatetime) });
  if (flags.byDuration !== undefined) targets.push({ kind: 'time', timestamp: now - ageMs(flags.byDuration) });
  const [target] = targets;
  if (target === undefined || targets.length > 1) {
    const all =
      '--to-earliest, --to-latest, --to-current, --to-offset, --shift-by, --to-datetime, --by-duration, --from-file';
    throw new Error(`specify exactly one of ${all}`);
  }
  return target;
}

function printCsv(rows: readonly ResetRow[], groupIds: readonly string[]): void {
  for (const { group, error, newOffset: offset, ...topicPartition } of rows) {
    if (typeof error === 'string') printFailures([new Error(error)]);
    else console.log(csvLine({ group: groupIds.length > 1 ? group : undefined, ...topicPartition, offset }));
  }
}

function print(rows: readonly ResetRow[], flags: ResetFlags): void {
  if (flags.json === true) return printJson(rows);
  printTable(rows, [
    { title: 'GROUP', value: ({ group }) => group },
    { title: 'TOPIC', value: ({ topic }) => topic },
    { title: 'PARTITION', value: ({ partition }) => partition, right: true },
    { title: 'NEW-OFFSET', value: (row) => row.newOffset, right: true },
    ...(flags.execute === true ? [{ title: 'RESULT', value: ({ error }: ResetRow) => error ?? 'done' }] : []),
  ]);
  if (flags.execute !== true) printLines(['', 'Dry run: no offsets were changed. Add --execute to commit them.']);
}

const time = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}(:\d{2}(\.\d{1,3})?)?(Z|[+-]\d{2}:?\d{2})?$/;
const duration = /^(-)?P(?:(\d+)D)?(?:T(?=\d)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/;

/**
 * Parses a timestamp in a format that `kafka-consumer-groups` accepts, and returns milliseconds since the epoch. As in
 * Kafka, a time without a zone is in UTC.
 */
export function timeMs(text: string): number {
  const match = time.exec(text);
  const zone = match?.[3];
  const parsed = match === null ? NaN : parseDate(zone === undefined ? `${text}Z` : text);
  if (Number.isNaN(parsed))
    throw new Error(`invalid --to-datetime "${text}": expected a valid time such as 2026-11-29T12:00Z`);
  return parsed;
}

/** Parses a duration with units, or in the ISO 8601 format that `kafka-consumer-groups` accepts. */
export function ageMs(text: string): number {
  if (!Number.isNaN(durationMs(text))) return durationMs(text);
  const match = duration.exec(text);
  if (match === null || text === 'P' || text === '-P') {
    throw new Error(`invalid --by-duration "${text}": expected a duration such as 2h30m, 7d or PT2H30M`);
  }
  const [, sign, ...parts] = match;
  const [days = 0, hours = 0, minutes = 0, seconds = 0] = parts.map((part) => Number(part ?? 0));
  return Math.abs((((days * 24 + hours) * 60 + minutes) * 60 + seconds) * 1000) * (sign === undefined ? 1 : -1);
}
