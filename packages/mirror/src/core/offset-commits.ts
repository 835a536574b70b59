/** Decides when the mirror commits a group's offset on the target, where the group may already be running. */
import type { OffsetAndMetadata } from '@tidelog/client';
import type { Checkpoint } from './mirrored-partition.ts';

/** An offset and its metadata on the source, with the offset of the same record on the target. */
export interface Translation extends OffsetAndMetadata {
  readonly translated: number;
}

/** What the journal knows about one partition of a group. */
export interface CommitHistory {
  /** The last translation that was committed or needed no commit. */
  readonly last?: Translation | undefined;
  /** The commits without a response. Such a request can still overwrite a later one. */
  readonly unconfirmed: readonly string[];
}

const maxUnconfirmed = 16;
const commitOf = (offset: number, { metadata }: OffsetAndMetadata): string => `${offset}:${metadata ?? ''}`;

/** Returns true if the mirror must replace `current`, the group's offset on the target. */
export function needsCommit(
  wanted: Translation,
  current: OffsetAndMetadata | undefined,
  { last, unconfirmed }: CommitHistory,
  { start, planned }: Pick<Checkpoint, 'start' | 'planned'>,
): boolean {
  if (current === undefined) return true;
  const isLate = unconfirmed.includes(commitOf(current.offset, current));
  if (current.offset === wanted.translated)
    return wanted.metadata !== current.metadata && (isLate || wanted.metadata !== last?.metadata);
  if (current.offset === last?.translated || isLate) return true;
  // The offset is not the mirror's. If it is outside the copied records, it is left over from before the migration.
  const isBehind = current.offset < wanted.translated;
  if (last === undefined) return isBehind || current.offset <= start || current.offset > planned;
  return wanted.translated !== last.translated && (isBehind || wanted.offset < last.offset);
}

/** Returns the history to save before a commit is sent. */
export function beforeCommit({ last, unconfirmed }: CommitHistory, wanted: Translation): CommitHistory {
  const commits = new Set([...unconfirmed, commitOf(wanted.translated, wanted)]);
  return { last, unconfirmed: [...commits].slice(-maxUnconfirmed) };
}
