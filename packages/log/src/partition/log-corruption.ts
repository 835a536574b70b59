/**
 * Handles corruption in data that was valid when it was written. Reading corrupt data fails and notifies the observer,
 * but the files are unchanged and the rest of the log stays available. `scrubNext` checks data that is never read.
 */
import { LogOfflineError } from '../shared/log-offline-error.ts';
import type { LogState } from './log-state.ts';
import { scanSegment } from '../segment/segment-scan.ts';

export class CorruptLogError extends LogOfflineError {}

export function corruptionAt(path: string, position: number, problem: string): CorruptLogError {
  return new CorruptLogError(`${path} is corrupt at byte ${position}: ${problem}`, { path, position });
}

export function reportCorruption(state: LogState, error: CorruptLogError): void {
  const { path, position } = error;
  const isKnown = state.corruption?.path === path && state.corruption.position === position;
  state.corruption = error;
  if (!isKnown) state.context.logger.error({ log: state.name, path, position }, error.message);
  state.onCorruption?.(error);
}

/** The number of bytes that one scrub step verifies. */
const stepBytes = 1024 * 1024;

/** Verifies the next chunk of data that predates this process, and its indexes. Returns false if nothing is left. */
export async function scrubNext(state: LogState): Promise<boolean> {
  if (state.closed || state.offline !== undefined || state.corruption !== undefined) return false;
  const { truncations, segments } = state;
  const segment = segments.all.find(({ checked }) => checked.next !== undefined);
  const from = segment?.checked.next;
  if (segment === undefined || from === undefined) return false;
  if (from === 0) segment.indexes.verify();
  const until = ({ position }: { readonly position: number }): boolean => position >= from + stepBytes;
  const { end, problem } = await scanSegment(segment, { from, checkCrc: true, until });
  if (state.closed || state.truncations !== truncations || !segments.contains(segment)) return true;
  segment.checked.add(from, end);
  if (problem !== undefined) reportCorruption(state, corruptionAt(segment.path, end, problem));
  return true;
}
