/** The committed offset of one partition, and how explicit commits and seeks affect the next commit. */
import { assert } from '@tidelog/base';
import { isFinishedRanges } from '@tidelog/protocol';

/** The prefix of the commit metadata that ties an offset to the changelog of a `transform` with state. */
export const changelogPrefix = 'changelog:';

export class CommitState {
  #offset = -1;
  #metadata: string | undefined;
  #finishedRanges = '';
  /** The offset of the application's last explicit commit, or -1 if the position has moved since. */
  #requested = -1;
  #hasUncommittedSeek = false;
  #isCommitRequired = false;
  readonly #onChanged: () => void;

  /** `onChanged` is called when a commit may have become necessary although the position has not moved. */
  constructor(onChanged: () => void) {
    this.#onChanged = onChanged;
  }

  /** The group's committed offset, or -1 if there is none. */
  get offset(): number {
    return this.#offset;
  }

  /** The metadata that an application or a `transform` has stored with the committed offset. */
  get metadata(): string | undefined {
    return this.#metadata;
  }

  /** The finished ranges that are stored with the committed offset, valid or not, or an empty string. */
  get finishedRanges(): string {
    return this.#finishedRanges;
  }

  /** The metadata for a commit that has none of its own. Such a commit leaves the changelog unchanged. */
  get defaultMetadata(): string | undefined {
    return this.#metadata?.startsWith(changelogPrefix) === true ? this.#metadata : undefined;
  }

  /** True if the application has called `seek` and the new position is not committed yet. */
  get hasUncommittedSeek(): boolean {
    return this.#hasUncommittedSeek;
  }

  /** True after `requireCommit`, until the position is committed. */
  get isCommitRequired(): boolean {
    return this.#isCommitRequired;
  }

  /**
   * Returns the offset to commit next. This is normally `processed`. If the application has explicitly committed a
   * higher offset, that offset is returned instead, so that the next commit does not move backward.
   */
  next(processed: number): number {
    return Math.max(processed, Math.min(this.#requested, this.#offset));
  }

  /** Returns true if a commit of this offset must keep the stored metadata, and so has no place for finished ranges. */
  keepsMetadataAt(offset: number): boolean {
    return this.defaultMetadata !== undefined || (offset === this.#offset && (this.#metadata ?? '') !== '');
  }

  /** Records that the application has asked to commit this offset. */
  onRequested(offset: number): void {
    assert(offset >= 0, 'an offset to commit must not be negative');
    this.#requested = offset;
    this.#onChanged();
  }

  /** Records an offset that the coordinator has accepted or reported. It may be lower than the previous one. */
  onCommitted(offset: number, metadata = this.defaultMetadata): void {
    assert(offset >= 0, 'a committed offset must not be negative');
    this.#offset = offset;
    this.#finishedRanges = isFinishedRanges(metadata) ? metadata : '';
    this.#metadata = this.#finishedRanges === '' ? metadata : undefined;
    this.#onChanged();
  }

  /** Records an offset that a transaction has committed, unless a higher one is already known. */
  onCommittedInTransaction(offset: number, metadata: string | undefined): void {
    if (offset >= this.#offset) this.onCommitted(offset, metadata);
  }

  /**
   * Records that the fetch position was moved, as by a seek. The next commit may then be lower than the application's
   * last explicit commit.
   */
  onRepositioned(): void {
    this.#requested = -1;
  }

  onApplicationSeek(): void {
    this.#hasUncommittedSeek = true;
  }

  /** Makes `transform` commit the position without waiting for a batch. */
  requireCommit(): void {
    this.#isCommitRequired = true;
    this.#onChanged();
  }

  onPositionCommitted(offset: number, metadata?: string): void {
    this.#hasUncommittedSeek = false;
    this.#isCommitRequired = false;
    this.onCommitted(offset, metadata);
  }

  onTopicRecreated(): void {
    this.#offset = -1;
    this.#metadata = undefined;
    this.#finishedRanges = '';
  }
}
