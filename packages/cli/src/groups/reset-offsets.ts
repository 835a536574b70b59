/**
 * `tidelog groups reset-offsets`: works out where each partition's offset would go, shows it, and with --execute
 * commits it as somebody who is no member, which a coordinator allows only while the group has none.
 */
import { ItemsFailedError } from '@tidelog/client';
import type { TopicPartition } from '@tidelog/core';
import type { Admin } from '../support/admin.ts';
import type { CommonFlags } from '../support/common-options.ts';
import { printJson, printTable } from '../support/output.ts';
import { byTopic } from '../support/partitions-file.ts';
import { committedBy, earliest, latest, nameOf, offsetsAt } from './partition-offsets.ts';
import { durationMs, timeMs } from './reset-times.ts';
import { partitionsOf } from './topic-specs.ts';

export interface ResetFlags extends CommonFlags {
  readonly topic: string[];
  readonly allTopics?: boolean;
  readonly toEarliest?: boolean;
  readonly toLatest?: boolean;
  readonly toCurrent?: boolean;
  readonly toOffset?: string;
  readonly shiftBy?: string;
  readonly toDatetime?: string;
  readonly byDuration?: string;
  readonly dryRun?: boolean;
  readonly execute?: boolean;
}

/** Where an offset may go, and where it is. */
export interface OffsetRange {
  readonly earliest: number;
  readonly latest: number;
  readonly committed: number | undefined;
}

export type ResetTarget =
  | { readonly kind: 'earliest' }
  | { readonly kind: 'latest' }
  | { readonly kind: 'current' }
  | { readonly kind: 'offset'; readonly offset: number }
  | { readonly kind: 'shift'; readonly by: number }
  | { readonly kind: 'time'; readonly timestamp: number };

interface ResetRow extends TopicPartition {
  readonly group: string;
  readonly newOffset: number;
  /** Why the coordinator rejected it; undefined when it was not asked. */
  readonly error?: string | null;
}

export async function reset(admin: Admin, flags: ResetFlags, names: readonly string[]): Promise<void> {
  const target = targetOf(flags, Date.now());
  if ((flags.allTopics === true) === flags.topic.length > 0) throw new Error('say which: --topic or --all-topics');
  if (flags.execute === true && flags.dryRun === true) throw new Error('choose one of --execute and --dry-run');
  // All are planned first: a rejection must not come after other groups were moved.
  const plans = new Map<string, ResetRow[]>();
  for (const group of names) plans.set(group, await plan(admin, flags, { group, target }));
  const rows: ResetRow[] = [];
  for (const [group, planned] of plans) {
    rows.push(...(flags.execute === true ? await commit(admin, group, planned) : planned));
  }
  print(rows, flags);
  if (rows.some(({ error }) => typeof error === 'string')) process.exitCode = 1;
}

/** Exactly one way to say where to. */
export function targetOf(flags: Partial<ResetFlags>, now: number): ResetTarget {
  const ways: ResetTarget[] = [];
  if (flags.toEarliest === true) ways.push({ kind: 'earliest' });
  if (flags.toLatest === true) ways.push({ kind: 'latest' });
  if (flags.toCurrent === true) ways.push({ kind: 'current' });
  if (flags.toOffset !== undefined) ways.push({ kind: 'offset', offset: Number(flags.toOffset) });
  if (flags.shiftBy !== undefined) ways.push({ kind: 'shift', by: Number(flags.shiftBy) });
  if (flags.toDatetime !== undefined) ways.push({ kind: 'time', timestamp: timeMs(flags.toDatetime) });
  if (flags.byDuration !== undefined) ways.push({ kind: 'time', timestamp: now - durationMs(flags.byDuration) });
  const [way] = ways;
  if (way === undefined || ways.length > 1) {
    const all = '--to-earliest, --to-latest, --to-current, --to-offset, --shift-by, --to-datetime, --by-duration';
    throw new Error(`say where to, in exactly one way: ${all}`);
  }
  return way;
}

/** The new offset, never outside of what the partition holds. `atTime` is the first one at the target's time. */
export function newOffset(target: ResetTarget, range: OffsetRange, atTime: number | undefined): number {
  const { earliest, latest, committed } = range;
  const wanted = {
    earliest,
    latest,
    current: committed ?? latest,
    offset: target.kind === 'offset' ? target.offset : 0,
    shift: (committed ?? latest) + (target.kind === 'shift' ? target.by : 0),
    // No record is that young: the end.
    time: atTime === undefined || atTime < 0 ? latest : atTime,
  }[target.kind];
  return Math.min(latest, Math.max(earliest, wanted));
}

async function plan(
  admin: Admin,
  flags: ResetFlags,
  { group, target }: { readonly group: string; readonly target: ResetTarget },
): Promise<ResetRow[]> {
  const committed = await committedBy(admin, group);
  const partitions = flags.allTopics === true ? committed : await partitionsOf(admin, flags.topic);
  const offsets = new Map(committed.map((one) => [nameOf(one), one.offset]));
  const [starts, ends, atTime] = await Promise.all([
    offsetsAt(admin, partitions, earliest),
    offsetsAt(admin, partitions, latest),
    // Times below 0 mean other things to a broker.
    target.kind === 'time' ? offsetsAt(admin, partitions, Math.max(0, target.timestamp)) : undefined,
  ]);
  return partitions.map(({ topic, partition }) => {
    const name = nameOf({ topic, partition });
    const told = (found: ReadonlyMap<string, number | undefined>): number => {
      const offset = found.get(name);
      if (offset === undefined) throw new Error(`the leader of ${name} cannot be asked for offsets`);
      return offset;
    };
    if (target.kind === 'shift' && !offsets.has(name)) throw new Error(`${group} has no offset of ${name} to shift`);
    const range = { earliest: told(starts), latest: told(ends), committed: offsets.get(name) };
    return { group, topic, partition, newOffset: newOffset(target, range, atTime && told(atTime)) };
  });
}

async function commit({ kafka }: Admin, groupId: string, rows: readonly ResetRow[]): Promise<ResetRow[]> {
  const wanted = Array.from(byTopic(rows), ([topic, of]) => {
    return [topic, Object.fromEntries(of.map((row) => [row.partition, row.newOffset]))] as const;
  });
  let failures: ItemsFailedError['failures'] = {};
  try {
    await kafka.admin.resetOffsets(groupId, Object.fromEntries(wanted));
  } catch (error) {
    if (!(error instanceof ItemsFailedError)) throw error;
    ({ failures } = error);
  }
  return rows.map((row) => ({ ...row, error: failures[nameOf(row)]?.message ?? null }));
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
  if (flags.execute !== true) console.log('\nNothing was changed. Add --execute to do it.');
}
