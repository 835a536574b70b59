/**
 * Tracks whether this node may write to the prefix. Every node lists the claims itself, so that a single node with a
 * wrong URL cannot damage another cluster's prefix either.
 */
import { BucketError, Scheduler, type LogLevel, type Millis, type PeriodicTask } from '@tidelog/base';
import { emptyMetadataImage, RemoteOwnerState, type MetadataImage } from '@tidelog/metadata';
import { readFault } from '../format/copies.ts';
import { checkpointsPrefix, parseCheckpointKey, type Claim } from '../format/keys.ts';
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
import { listRecentCheckpoints, readFirstCheckpoint } from './stored-backup.ts';

/** The time between two checks, in units of remote.tail.interval.ms. */
const intervalsPerCheck = 6;
const logLevels: Partial<Record<OwnershipState, LogLevel>> = { checking: 'debug', owner: 'info', readOnly: 'warn' };
/** The health report shows failing listings only while they are retried, so several retries fit in health.stall.ms. */
const retriesPerStall = 6;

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
  /** The monotonic time since which the listings contradict the metadata, until the status reports that. */
  #suspectedAt: Millis | undefined;
  #checksStarted = 0;
  #latestCheck = 0;

  constructor(context: BackupContext) {
    this.#context = context;
    const intervalMs = context.settings.current['remote.tail.interval.ms'];
    const retryMs = Math.min(intervalMs, context.settings.current['health.stall.ms'] / retriesPerStall);
    this.#task = createBackupTask(context, {
      step: () => this.check().then(() => (this.#suspectedAt === undefined ? intervalsPerCheck * intervalMs : retryMs)),
      retryMs,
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
   * Whether the last check has found this cluster's backup in the prefix, or undefined if that is not known yet. Unless
   * it is true, a missing object may only mean that remote.storage.url is wrong.
   */
  get isRecognized(): boolean | undefined {
    return this.#listing?.isRecognized;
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
    const image = this.#image;
    const { remoteOwner: owner } = image;
    const number = ++this.#checksStarted;
    const claims = await listClaims(bucket);
    const later = await bucket.list(checkpointsPrefix, {
      after: checkpointsPrefix + padded((owner?.generation ?? 0) + 1, 'generation'),
    });
    const hasLaterCheckpoint = later.objects.some(({ key }) => parseCheckpointKey(key) !== undefined);
    const isRecognized = await this.#recognize(image, claims);
    if (number < this.#latestCheck) return;
    this.#latestCheck = number;
    this.#listing = { owner, claims, hasLaterCheckpoint, isRecognized };
    this.#update();
    for (const listener of this.#checkListeners) listener();
  }

  stop(): void {
    this.#task.stop();
  }

  /** Searches for the cluster's claim, its last checkpoint or one of its topic IDs. Any of them can be lost. */
  async #recognize(image: MetadataImage, claims: readonly Claim[]): Promise<boolean | undefined> {
    const { world, bucket } = this.#context;
    const { remoteOwner: owner, remoteCheckpoint, topics } = image;
    if (owner === undefined || (owner.generation === 1 && owner.state === RemoteOwnerState.CLAIMING)) return undefined;
    if (claims.some(({ ownerId }) => ownerId === owner.ownerId)) return true;
    const recent = await listRecentCheckpoints(bucket, remoteCheckpoint?.key);
    if (recent.some(({ key }) => key === remoteCheckpoint?.key)) return true;
    const newest = await readFirstCheckpoint(bucket, recent.reverse(), Scheduler.of(world)).catch(readFault);
    if (newest === undefined || newest instanceof BucketError) return false;
    return newest.partitions.values().some(({ topicId }) => topics.getById(topicId) !== undefined);
  }

  /** A node with stale metadata would take its own cluster's later claim for a conflict, so it must catch up first. */
  #confirmedStatus(): OwnershipStatus {
    const { remoteOwner: owner } = this.#image;
    const status = ownershipOf(owner, this.#listing);
    if (status.state === 'foreign' && this.#status.state !== 'foreign') {
      this.#suspectedAt ??= this.#context.world.clock.monotonic();
      if (!this.#context.hasMetadataAsOf(this.#suspectedAt)) return ownershipOf(owner, undefined);
    }
    this.#suspectedAt = undefined;
    return status;
  }

  #update(): void {
    const status = this.#confirmedStatus();
    if (status.message === this.#status.message) return;
    this.#status = status;
    const { state, generation, message } = status;
    this.#context.logger[logLevels[state] ?? 'error']({ state, generation }, message);
    for (const listener of this.#listeners) listener();
  }
}
