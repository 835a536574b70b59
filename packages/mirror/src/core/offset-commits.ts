/** Decides when the mirror commits a group's offset on the target, where the group may already be running. */
import type { OffsetAndMetadata } from '@tidelog/client';
import type { Checkpoint } from './checkpoint.ts';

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

/** Returns true if the mirror must replace `current`, the group's offset on the target. */
export function needsCommit(
  wanted: Translation,
  current: OffsetAndMetadata | undefined,
  { last, unconfirmed }: CommitHistory,
  { start, planned }: Pick<Checkpoint, 'start' | 'planned'>,
): boolean {
  if (current === undefined) return true;
  const isDelayedCommit = unconfirmed.includes(commitOf(current.offset, current));
  if (current.offset === wanted.translated) {
    if (current.metadata === wanted.metadata) return false;
    return isDelayedCommit || wanted.metadata !== last?.metadata;
  }
  const isFromMirror = current.offset === last?.translated || isDelayedCommit;
  if (isFromMirror) return true;

  const isBehind = current.offset < wanted.translated;
  if (last === undefined) {
    const predatesMigration = current.offset <= start || current.offset > planned;
    return isBehind || predatesMigration;
  }
  // The group has committed on the target. That offset stays, unless the source has since passed it or was reset.
  const hasSourceChanged = wanted.translated !== last.translated;
  const wasSourceReset = wanted.offset < last.offset;
  return hasSourceChanged && (isBehind || wasSourceReset);
}

/** Returns the history to save before a commit is sent. */
export function beforeCommit({ last, unconfirmed }: CommitHistory, wanted: Translation): CommitHistory {
  const commits = new Set([...unconfirmed, commitOf(wanted.translated, wanted)]);
  return { last, unconfirmed: [...commits].slice(-maxUnconfirmed) };
}

function commitOf(offset: number, { metadata }: OffsetAndMetadata): string {
  return `${offset}:${metadata ?? ''}`;
}
