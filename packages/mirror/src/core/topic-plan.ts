/** Decides which settings a target topic gets, and where the copy of a partition starts. */
import type { ResourceConfig } from '@tidelog/client';
import type { Checkpoint, MirroredPartition } from './mirrored-partition.ts';
import { remedies } from './problems.ts';

/** A mirror commits its progress on the source as this group, followed by its name. */
export const groupPrefix = 'tidelog-mirror-';

export type Settings = ResourceConfig['entries'];

const unlimited = '9223372036854775807';
/** Until the cutover, the target must accept every old record and keep its timestamp. */
const duringCopy = {
  'message.timestamp.type': 'CreateTime',
  'message.timestamp.before.max.ms': unlimited,
  'message.timestamp.after.max.ms': unlimited,
};
const minMessageBytes = 8 * 1024 * 1024;
/** Kafka 4 rejects a lower segment.bytes. */
const minSegmentBytes = 1024 * 1024;
/** These settings decide which records exist, so they are copied even if they are the source's defaults. */
const effective = [
  ...Object.keys(duringCopy),
  'cleanup.policy',
  'retention.ms',
  'retention.bytes',
  'delete.retention.ms',
  'min.compaction.lag.ms',
  'max.compaction.lag.ms',
  'max.message.bytes',
  'compression.type',
];
const waitsKey = 'retention.waits.for.groups';
const explicit = ['segment.ms', 'segment.bytes', 'min.cleanable.dirty.ratio', waitsKey, 'retention.waits.max.bytes'];
export const copiedKeys: readonly string[] = [...effective, ...explicit];

/** Returns the settings of a target topic. `known` has the keys that the target cluster supports. */
export function planSettings(source: Settings, known: Settings | undefined, phase: 'copy' | 'final') {
  const settings: Record<string, string> = {};
  for (const key of copiedKeys) {
    const { value = null, source: origin } = source[key] ?? {};
    if (value !== null && (effective.includes(key) || origin === 'DYNAMIC_TOPIC_CONFIG')) settings[key] = value;
  }
  const groups = settings[waitsKey]?.split(',').map((group) => group.trim());
  if (groups !== undefined) settings[waitsKey] = groups.filter((group) => !group.startsWith(groupPrefix)).join();
  if (Number(settings['segment.bytes']) < minSegmentBytes) settings['segment.bytes'] = String(minSegmentBytes);
  if (phase === 'copy') Object.assign(settings, duringCopy);
  if (phase === 'copy' && Number(settings['max.message.bytes']) < minMessageBytes)
    settings['max.message.bytes'] = String(minMessageBytes);
  return Object.fromEntries(Object.entries(settings).filter(([key]) => known === undefined || key in known));
}

export function hasSettings(current: Settings, wanted: Readonly<Record<string, string>>): boolean {
  return Object.entries(wanted).every(([key, value]) => {
    return current[key]?.value === value || Number(current[key]?.value) === Number(value);
  });
}

/** Another mirror's copy of the same partition. */
export interface OtherCopy {
  readonly name: string;
  readonly isReverse: boolean;
  readonly partition: MirroredPartition;
}

/** Returns the finished migration that a new copy reverses, if any. Throws if the copy would duplicate records. */
export function planPredecessor(others: readonly OtherCopy[], { merge = false }): MirroredPartition | undefined {
  const [latest] = others.toSorted((a, b) => b.partition.checkpoint.generation - a.partition.checkpoint.generation);
  if (latest === undefined) return undefined;
  if (!latest.isReverse) throw new Error(`mirror "${latest.name}" copies this topic. Use --name ${latest.name}`);
  if (latest.partition.checkpoint.state === 'cut-over' && !merge) return latest.partition;
  const advice = merge ? 'Leave it out with --topic' : 'Exchange --from and --to to check that mirror or cut it over';
  throw new Error(`mirror "${latest.name}" copies this topic in the opposite direction. ${advice}`);
}

/** Throws unless the target partition of a new migration is empty, or ends where the reversed one has left it. */
export function checkTargetEnd(end: number, reverse: MirroredPartition | undefined, { isRecreated = false }): void {
  const expected = reverse?.checkpoint.nextOffset ?? 0;
  if (end === expected) return;
  if (reverse !== undefined) {
    const change = `partition ${reverse.source.partition} of the target ends at offset ${end} instead of ${expected}`;
    throw new Error(`${change}, where it ended at the cutover. ${remedies.migration}`);
  }
  const advice = "Use --merge, or leave it out with --topic. A rollback needs Read on the first mirror's journal";
  const reason = isRecreated ? 'the source topic was recreated' : `the target topic has other records. ${advice}`;
  throw new Error(`${reason}. ${remedies.migration}`);
}

/** Returns the checkpoint of a new copy. After a cutover in the opposite direction, it continues where that ended. */
export function firstCheckpoint(
  fresh: Pick<Checkpoint, 'targetPartition' | 'producerId' | 'nextOffset' | 'searchFrom'>,
  reverse: Checkpoint | undefined,
): Checkpoint {
  const { nextOffset: start = 0, planned: nextOffset = fresh.nextOffset, generation = -1 } = reverse ?? {};
  const numbers = { generation: generation + 1, start, base: start, copied: start, planned: start };
  return { ...fresh, ...numbers, nextOffset, producerEpoch: 0, lastEpoch: -1, lost: 0, state: 'copying' };
}
