/** Validates the acknowledgement batches of one partition and converts them to ranges that each have one type. */
import { lengthOf, type OffsetRange } from './range-list.ts';

export const AcknowledgeType = { GAP: 0, ACCEPT: 1, RELEASE: 2, REJECT: 3, RENEW: 4 } as const;

export interface AcknowledgementBatch extends OffsetRange {
  /** One type for the whole batch, or one for each offset. */
  readonly acknowledgeTypes: readonly number[];
  readonly isUndelivered?: boolean;
}

export interface Acknowledgement extends OffsetRange {
  /** An `AcknowledgeType`. */
  readonly type: number;
  /** Set for a release of records that the application never received. It does not count as a delivery. */
  readonly isUndelivered?: true;
}

/** Returns ascending ranges that do not overlap, or the reason why the batches are invalid. */
export function parseAcknowledgements(
  batches: readonly AcknowledgementBatch[],
  { isRenewAck }: { readonly isRenewAck: boolean },
): Acknowledgement[] | string {
  const parsed: (Acknowledgement & { lastOffset: number })[] = [];
  for (const batch of batches) {
    const problem = problemOf(batch, parsed.at(-1)?.lastOffset ?? -1, { isRenewAck });
    if (problem !== undefined) return `the acknowledgement batch ${batch.firstOffset}-${batch.lastOffset} ${problem}`;
    const { acknowledgeTypes: types } = batch;
    for (let index = 0; index < types.length; index++) {
      const type = types[index] as number;
      const firstOffset = batch.firstOffset + index;
      const lastOffset = types.length === 1 ? batch.lastOffset : firstOffset;
      const previous = parsed.at(-1);
      const isUndelivered = (type === AcknowledgeType.RELEASE && batch.isUndelivered) || undefined;
      const isSame = previous?.type === type && previous.isUndelivered === isUndelivered;
      if (isSame && previous.lastOffset === firstOffset - 1) previous.lastOffset = lastOffset;
      else parsed.push({ firstOffset, lastOffset, type, ...(isUndelivered && { isUndelivered }) });
    }
  }
  return parsed;
}

function problemOf(
  batch: AcknowledgementBatch,
  previousOffset: number,
  { isRenewAck }: { readonly isRenewAck: boolean },
): string | undefined {
  const { firstOffset, lastOffset, acknowledgeTypes: types } = batch;
  if (firstOffset < 0 || lastOffset < firstOffset || !Number.isSafeInteger(lastOffset)) return 'is not a valid range';
  if (firstOffset <= previousOffset) return `does not follow the previous batch, which ends at ${previousOffset}`;
  if (types.length !== 1 && types.length !== lengthOf(batch)) {
    return `has ${types.length} acknowledge types, but needs 1 or ${lengthOf(batch)}`;
  }
  const unknown = types.find((type) => type < AcknowledgeType.GAP || type > AcknowledgeType.RENEW);
  if (unknown !== undefined) return `has the unknown acknowledge type ${unknown}`;
  if (!isRenewAck && types.includes(AcknowledgeType.RENEW)) return 'renews a lock, which requires IsRenewAck';
  return undefined;
}
