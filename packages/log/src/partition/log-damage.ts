/**
 * Bytes that were sound when they were written, and are not any more. The log goes on with the rest: whoever wants what
 * is damaged gets an error, its owner is told, and the files stay as they are. What nobody reads is found by checkNext.
 */
import { suffixes } from '../core/segment-names.ts';
import type { AbortedEntry } from '../core/transaction-index.ts';
import { LogOfflineError } from '../shared/log-offline-error.ts';
import type { LogState } from './log-state.ts';
import { scanSegment } from '../segment/segment-scan.ts';
import type { Segment } from '../segment/segment.ts';

export class CorruptLogError extends LogOfflineError {}

export function corruptionAt(path: string, position: number, problem: string): CorruptLogError {
  return new CorruptLogError(`${path} is damaged at byte ${position}: ${problem}`, { path, position });
}

export function reportCorruption(state: LogState, error: CorruptLogError): void {
  const { path, position } = error;
  const isKnown = state.corruption?.path === path && state.corruption.position === position;
  state.corruption = error;
  if (!isKnown) state.context.logger.error({ log: state.name, path, position }, error.message);
  state.onCorruption?.(error);
}

/** What the transaction index of a segment has. Throws DiskError, and DamagedBatchError. */
export function abortedOf(state: LogState, segment: Segment): readonly AbortedEntry[] {
  const entries = segment.transactions.entries();
  if (entries !== 'damaged') return entries;
  const path = segment.pathOf(suffixes.txnIndex);
  const error = new CorruptLogError(`${path} is damaged: it does not say which transactions were aborted`, { path });
  reportCorruption(state, error);
  throw error;
}

/** Bytes that are checked in one step. */
const stepBytes = 1024 * 1024;

/** Checks the next bytes that were in a file when the log was opened; false when there are none left. */
export async function scrubNext(state: LogState): Promise<boolean> {
  if (state.closed || state.offline !== undefined || state.corruption !== undefined) return false;
  const { truncations, segments } = state;
  const segment = segments.find(({ checked }) => checked.next !== undefined);
  const from = segment?.checked.next;
  if (segment === undefined || from === undefined) return false;
  const until = ({ position }: { readonly position: number }): boolean => position >= from + stepBytes;
  const { end, problem } = await scanSegment(segment, { from, checkCrc: true, until });
  if (state.closed || state.truncations !== truncations || !state.segments.includes(segment)) return true;
  segment.checked.add(from, end);
  if (problem !== undefined) reportCorruption(state, corruptionAt(segment.path, end, problem));
  return true;
}
