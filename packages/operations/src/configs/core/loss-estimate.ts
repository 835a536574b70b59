/** Estimates from offsets and sizes what a stricter cleanup rule removes from a topic, and words the warning. */
import { bytesText, countText, exactBytesText, exactDurationText } from '@tidelog/base/format';
import type { StricterRule } from './cleanup-change.ts';

/** A field is undefined if it could not be read. */
export interface PartitionContent {
  readonly startOffset: number | undefined;
  readonly endOffset: number | undefined;
  readonly bytes: number | undefined;
  /** The first offset within the new retention.ms. Only an `age` rule needs it. */
  readonly firstKeptOffset: number | undefined;
  /** The first offset that is still within it after {@link imminentMs}. */
  readonly firstLastingOffset?: number | undefined;
}

export interface LossQuery {
  readonly topic: string;
  readonly rule: StricterRule;
  readonly partitions: readonly PartitionContent[];
}

/** A shorter retention also needs a warning if existing records expire this soon. */
export const imminentMs = 86_400_000;

/** Returns undefined if the rule removes none of the existing records, now or within a day. */
export function lossWarning({ topic, rule, partitions }: LossQuery): string | undefined {
  const cause = `${causeText(rule)} can delete`;
  const now = lossText({ topic, rule, partitions });
  if (rule.kind !== 'age') return now && `${cause} ${now}.`;
  const later = partitions.map((one) => ({ ...one, firstKeptOffset: one.firstLastingOffset ?? one.firstKeptOffset }));
  const soon = lossText({ topic, rule, partitions: later });
  if (now === undefined) return soon && `Within a day, ${cause.replace('A', 'a')} ${soon}.`;
  const keepsSome = partitions.some(({ firstKeptOffset = NaN, endOffset = NaN }) => firstKeptOffset < endOffset);
  const segments = keepsSome ? ' Those that share a segment with newer records remain until these expire too.' : '';
  return `${cause} ${now}.${segments}${soon === now ? '' : ` Within a day, it can delete ${soon}.`}`;
}

function lossText({ topic, rule, partitions }: LossQuery): string | undefined {
  let total = 0;
  let records = 0;
  let bytes = 0;
  // NaN stands for an unknown figure, and makes each sum that includes it unknown.
  for (const partition of partitions) {
    const { startOffset = NaN, endOffset = NaN } = partition;
    const count = endOffset - startOffset;
    if (count === 0) continue;
    const fraction = lostFraction(rule, partition);
    total += count;
    records += fraction * count;
    bytes += fraction * (partition.bytes ?? NaN);
  }
  if (records === 0) return undefined;
  if (Number.isNaN(records)) return `existing records of topic ${topic}`;
  const size = Number.isNaN(bytes) ? '' : ` (${bytesText(Math.round(bytes))})`;
  const lost = Math.max(1, Math.round(records));
  const amount = total === 1 ? 'the only record' : `about ${countText(lost)} of the ${countText(total)} records`;
  return `${amount} of topic ${topic}${size}`;
}

function lostFraction(rule: StricterRule, partition: PartitionContent): number {
  const { startOffset = NaN, endOffset = NaN, firstKeptOffset = NaN, bytes = NaN } = partition;
  if (rule.kind === 'size') return bytes <= rule.retentionBytes ? 0 : 1 - rule.retentionBytes / bytes;
  if (rule.kind !== 'age') return NaN;
  // The offsets were read at different times.
  const expired = Math.max(0, Math.min(firstKeptOffset, endOffset) - startOffset);
  return expired / (endOffset - startOffset);
}

function causeText(rule: StricterRule): string {
  switch (rule.kind) {
    case 'age':
      return `A retention of ${exactDurationText(rule.retentionMs)}`;
    case 'size':
      return `A retention of ${exactBytesText(rule.retentionBytes)} per partition`;
    case 'compaction':
      return 'Compaction keeps only the latest record of each key, and';
    case 'delete-policy':
      return 'With the delete policy, retention also applies to the latest record of each key, and';
    case 'remote-deletion':
      return 'Disabling tiered storage';
    case 'unknown':
      return 'The new setting could not be compared with the current one, and';
    default:
      return rule satisfies never;
  }
}
