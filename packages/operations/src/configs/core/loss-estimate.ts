/** Estimates from offsets and sizes what a stricter cleanup rule removes from a topic, and words the warning. */
import { exactDurationText } from '@tidelog/base/units';
import type { StricterRule } from './cleanup-change.ts';

/** A field is undefined if it could not be read. */
export interface PartitionContent {
  readonly startOffset: number | undefined;
  readonly endOffset: number | undefined;
  readonly bytes: number | undefined;
  /** The first offset within the new retention.ms. Only an `age` rule needs it. */
  readonly firstKeptOffset: number | undefined;
}

export interface LossQuery {
  readonly topic: string;
  readonly rule: StricterRule;
  readonly partitions: readonly PartitionContent[];
  readonly bytesText: (bytes: number) => string;
}

/** Returns undefined if the rule removes none of the existing records. */
export function lossWarning({ topic, rule, partitions, bytesText }: LossQuery): string | undefined {
  const cause = `${causeText(rule, bytesText)} can delete`;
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
  if (Number.isNaN(records)) return `${cause} existing records of topic ${topic}.`;
  const size = Number.isNaN(bytes) ? '' : ` (${bytesText(Math.round(bytes))})`;
  const lost = Math.max(1, Math.round(records));
  const amount = total === 1 ? 'the only record' : `about ${countText(lost)} of the ${countText(total)} records`;
  return `${cause} ${amount} of topic ${topic}${size}.`;
}

const countText = (count: number): string => count.toLocaleString('en-US');

function lostFraction(rule: StricterRule, partition: PartitionContent): number {
  const { startOffset = NaN, endOffset = NaN, firstKeptOffset = NaN, bytes = NaN } = partition;
  if (rule.kind === 'size') return bytes <= rule.retentionBytes ? 0 : 1 - rule.retentionBytes / bytes;
  if (rule.kind !== 'age') return NaN;
  // The offsets were read at different times.
  const expired = Math.max(0, Math.min(firstKeptOffset, endOffset) - startOffset);
  return expired / (endOffset - startOffset);
}

function causeText(rule: StricterRule, bytesText: LossQuery['bytesText']): string {
  switch (rule.kind) {
    case 'age':
      return `A retention of ${exactDurationText(rule.retentionMs)}`;
    case 'size':
      return `A retention of ${bytesText(rule.retentionBytes)} per partition`;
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
