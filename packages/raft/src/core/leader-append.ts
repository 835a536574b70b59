/** Appends batches to the leader's log, stamped with the leader's epoch. */
import type { BatchPayload, ControlRecord, LogBatch } from './log-batch.ts';
import type { Member } from './member.ts';
import type { Leader } from './states.ts';

export function appendControl(member: Member, role: Leader, controls: readonly ControlRecord[]): LogBatch {
  return appendBatch(member, role, { kind: 'controls' }, controls.length, controls);
}

export function appendBatch(
  member: Member,
  role: Leader,
  payload: BatchPayload,
  count: number,
  controls: readonly ControlRecord[] = [],
): LogBatch {
  const baseOffset = member.log.endOffset;
  const batch: LogBatch = { baseOffset, lastOffset: baseOffset + count - 1, epoch: role.epoch, controls, payload };
  member.append(batch);
  return batch;
}
