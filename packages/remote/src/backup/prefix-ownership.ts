/**
 * Tracks whether this node may write to the prefix. Every node lists the claims itself, so that a single node with a
 * wrong URL cannot damage another cluster's prefix either.
 */
import { Scheduler, type LogLevel, type PeriodicTask } from '@tidelog/core';
import { emptyMetadataImage, type MetadataImage } from '@tidelog/metadata';
import { checkpointsPrefix, parseCheckpointKey } from '../format/keys.ts';
import { padded } from '../format/stamp.ts';
import { createBackupTask, type BackupContext, type BackupController } from './backup-context.ts';
import { listClaims } from './claims.ts';
import {
  isSameOwner,
  ownershipOf,
  type OwnershipState,
  type OwnershipStatus,
  type PrefixListing,
} from './core/ownership.ts';
import { listCheckpoints, readFirstCheckpoint } from './stored-backup.ts';

/** The time between two checks, in units of remote.tail.interval.ms. */
const intervalsPerCheck = 6;
const logLevels: Partial<Record<OwnershipState, LogLevel>> = { checking: 'debug', owner: 'info', readOnly: 'warn' };

/** The dependencies of the tasks that run on a controller. */
export interface ControllerContext extends BackupContext {
  readonly clusterId: string;
  readonly controller: BackupController;
  readonly ownership: PrefixOwnership;
}

export class PrefixOwnership {
  readonly name = 'prefix-ownership';
  readonly #context: BackupContext;
  readonly #task: PeriodicTask;
  readonly #listeners: (() => void)[] = [];
  readonly #checkListeners: (() => void)[] = [];
  #image = emptyMetadataImage;
  #listing: PrefixListing | undefined;
  #status = ownershipOf(undefined, undefined);
  #isRecognized = false;
  #checksStarted = 0;
  #latestCheck = 0;

  constructor(context: BackupContext) {
    this.#context = context;
    const intervalMs = context.settings.current['remote.tail.interval.ms'];
    this.#task = createBackupTask(context, {
      step: () => this.check().then(() => intervalsPerCheck * intervalMs),
      retryMs: intervalMs,
      onBucketError: (error) => context.onBucketError('ownership', error),
    });
  }

  /** The generation for stamps, or undefined while this node must not write to the bucket or commit pointers. */
  get generation(): number | undefined {
    return this.#status.state === 'owner' ? this.#status.generation : undefined;
  }

  get status(): OwnershipStatus {
    return this.#status;
  }

  /**
   * True once the node has seen that the prefix holds this cluster's backup. Until then, a missing object may only mean
   * that remote.storage.url is wrong.
   */
  get isRecognized(): boolean {
    return this.#isRecognized;
  }

  /** True if the node treats missing and corrupt objects as a gap in the offsets. */
  get skipsCorrupt(): boolean {
    return this.#isRecognized && this.#context.settings.current['remote.skip.corrupt'];
  }

  get listing(): PrefixListing | undefined {
    return this.#listing;
  }

  /** Registers a listener for every new listing, and for every new image while the state is `checking`. */
  onCheck(listener: () => void): void {
    this.#checkListeners.push(listener);
  }

  /** Registers a listener for changes of the status. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** The first image starts the periodic checks. */
  onMetadata(image: MetadataImage): void {
    const before = this.#image;
    this.#image = image;
    if (before === emptyMetadataImage || !isSameOwner(before.remoteOwner, image.remoteOwner)) this.#task.wake();
    this.#update();
    if (this.#status.state === 'checking') for (const listener of this.#checkListeners) listener();
  }

  /** Lists the prefix now and updates the status. */
  async check(): Promise<void> {
    const { bucket } = this.#context;
    const { remoteOwner: owner } = this.#image;
    const number = ++this.#checksStarted;
    const claims = await listClaims(bucket);
    const later = await bucket.list(checkpointsPrefix, {
      after: checkpointsPrefix + padded((owner?.generation ?? 0) + 1, 6),
    });
    const hasLaterCheckpoint = later.objects.some(({ key }) => parseCheckpointKey(key) !== undefined);
    this.#isRecognized ||= claims.some(({ ownerId }) => ownerId === owner?.ownerId);
    if (number < this.#latestCheck) return;
    this.#latestCheck = number;
    this.#listing = { owner, claims, hasLaterCheckpoint };
    this.#update();
    for (const listener of this.#checkListeners) listener();
    // The claim may be lost.
    const isDecided = this.#isRecognized || this.#status.state === 'checking' || owner === undefined;
    if (!isDecided && (await this.#hasOwnTopic())) this.#isRecognized = true;
  }

  stop(): void {
    this.#task.stop();
  }

  /** Returns true if the newest checkpoint has one of this cluster's topic IDs, which survive a restore. */
  async #hasOwnTopic(): Promise<boolean> {
    const { world, bucket } = this.#context;
    const newest = await readFirstCheckpoint(bucket, (await listCheckpoints(bucket)).reverse(), Scheduler.of(world));
    return (
      newest?.partitions.values().some(({ topicId }) => this.#image.topics.getById(topicId) !== undefined) ?? false
    );
  }

  #update(): void {
    const status = ownershipOf(this.#image.remoteOwner, this.#listing);
    if (status.message === this.#status.message) return;
    this.#status = status;
    const { state, generation, message } = status;
    this.#context.logger[logLevels[state] ?? 'error']({ state, generation }, message);
    for (const listener of this.#listeners) listener();
  }
}
