/**
 * Owns a log's knowledge of remote storage (KIP-405): the committed remote log, and the marker file of a log whose
 * older records may be only there. The loader, retention, truncation and the cleaner read it. LogTier builds the
 * operations of tiered storage on it.
 */
import { assert, type Millis } from '@tidelog/core';
import type { LogOffsets } from '../core/log-offsets.ts';
import type { RemoteLog } from '../core/remote-log.ts';
import { lostEndMarkerName, lostSegmentMarkerName, remoteMarkerName } from '../core/segment-names.ts';
import { removeFiles, type LogFiles } from './segment-files.ts';

/** The parts of the log's state that TierState needs. */
interface TierStateHost extends LogFiles {
  readonly offsets: LogOffsets;
}

export class TierState {
  readonly #log: TierStateHost;
  #remote: RemoteLog | undefined;
  #marker: number | undefined;
  #hasUnverifiedEpochs = false;
  #pinnedFrom = Infinity;
  /** The names of the empty files that record a loss. */
  readonly #losses = new Set<string>();
  #cleansBefore: Millis = Infinity;
  #inheritedBelow = 0;

  constructor(log: TierStateHost) {
    this.#log = log;
  }

  /** The committed remote log, or undefined if there is none or `LogTier.setRemote` has not been called yet. */
  get remote(): RemoteLog | undefined {
    return this.#remote;
  }

  /** The incarnation in the log's remote marker file, or undefined if there is no such file. */
  get marker(): number | undefined {
    return this.#marker;
  }

  /**
   * True if the log had remote-only records at startup. Their leader epochs come from the checkpoint file and could not
   * be checked against local batches.
   */
  get hasUnverifiedEpochs(): boolean {
    return this.#hasUnverifiedEpochs;
  }

  /** The offset below which local segments may be deleted, because remote storage has their records. */
  get uploadedUpTo(): number {
    return this.#marker === undefined ? 0 : (this.#remote?.endOffset ?? 0);
  }

  /** Local retention and the cleaner leave the records from this offset on, because the backup is reading them. */
  get pinnedFrom(): number {
    return this.#pinnedFrom;
  }

  pin(offset: number): void {
    this.#pinnedFrom = offset;
  }

  /** See `LogTier.setInherited`. */
  get inheritedBelow(): number {
    return this.#inheritedBelow;
  }

  setInherited(below: number): void {
    this.#inheritedBelow = below;
  }

  /** True if a segment file has disappeared. The next cleaning can hide the gap. */
  get hasLostSegment(): boolean {
    return this.#losses.has(lostSegmentMarkerName);
  }

  /** Creates or removes the file that preserves `hasLostSegment` across restarts. */
  setLostSegment({ isLost }: { readonly isLost: boolean }): void {
    this.#setLoss(lostSegmentMarkerName, { isLost });
  }

  /** See `LogTier.setLostEnd`. */
  get hasLostEnd(): boolean {
    return this.#losses.has(lostEndMarkerName);
  }

  setLostEnd({ isLost }: { readonly isLost: boolean }): void {
    this.#setLoss(lostEndMarkerName, { isLost });
  }

  /** See `LogTier.cleanOnlyBefore`. */
  get cleansBefore(): Millis {
    return this.#cleansBefore;
  }

  cleanOnlyBefore(time: Millis): void {
    this.#cleansBefore = time;
  }

  #setLoss(name: string, { isLost }: { readonly isLost: boolean }): void {
    const log = this.#log;
    if (this.#losses.has(name) === isLost) return;
    if (isLost) this.#losses.add(name);
    else this.#losses.delete(name);
    const path = `${log.path}/${name}`;
    if (isLost) log.files.commit(log.files.creationOf(path));
    else removeFiles(log, [path]);
  }

  /** Records the marker file that startup found. */
  onMarkerFound(incarnation: number): void {
    assert(this.#remote === undefined, 'the remote marker must be loaded before the remote log is set');
    this.#marker ??= incarnation;
  }

  /** Call it once startup has determined the log's offsets. */
  onLoaded(): void {
    const { start, localStart } = this.#log.offsets;
    this.#hasUnverifiedEpochs = start < localStart;
    assert(!this.#hasUnverifiedEpochs || this.#marker !== undefined, 'a log without a marker has remote-only records');
  }

  onEpochsVerified(): void {
    this.#hasUnverifiedEpochs = false;
  }

  onCommitted(remote: RemoteLog | undefined): void {
    this.#remote = remote;
  }

  /** Advances the local log start offset, because retention deletes the segments below the offset. */
  onLocalSegmentsDeleted(offset: number): void {
    const { offsets } = this.#log;
    assert(
      offset <= Math.max(offsets.localStart, this.uploadedUpTo),
      () => `cannot delete the segments below offset ${offset}: the log is uploaded up to ${this.uploadedUpTo}`,
    );
    offsets.localStartMoved(offset);
  }

  /**
   * Creates, replaces or removes the marker file. No sync is needed, because directory changes persist in order: if a
   * later segment deletion survives a power failure, so does the marker.
   */
  setMarker(incarnation: number | undefined): void {
    const log = this.#log;
    if (this.#marker === incarnation) return;
    if (this.#marker !== undefined) removeFiles(log, [`${log.path}/${remoteMarkerName(this.#marker)}`]);
    if (incarnation !== undefined)
      log.files.commit(log.files.creationOf(`${log.path}/${remoteMarkerName(incarnation)}`));
    this.#marker = incarnation;
  }
}
