/** The backup tasks of one node, and their metrics. See docs/design/tiered-storage.md. */
import { DiskError, RateLimitedLog, type Logger, type Millis, type World } from '@tidelog/core';
import type { DeadlineBucket } from '../bucket/deadline-bucket.ts';
import type { RemotePartition } from '../format/keys.ts';
import type { BackupContext, BackupController, BackupOperation } from './backup-context.ts';
import { GarbageCollector } from './garbage-collector.ts';
import { ImageUploader } from './image-uploader.ts';
import { PrefixClaimer } from './prefix-claimer.ts';
import { PrefixOwnership } from './prefix-ownership.ts';
import { TailUploader, type TailSource } from './tail-uploader.ts';

export interface NodeBackupOptions extends Omit<BackupContext, 'onBucketError'> {
  readonly world: World;
  readonly bucket: DeadlineBucket;
  /** The node's metadata.log.dir. */
  readonly directory: string;
}

/** Stops the tasks of one role. It must be called before the role itself stops. */
export type StopBackup = () => Promise<void>;

/** How long a shutdown waits for the last upload. */
const finishTimeoutMs: Millis = 5000;

const failures: Readonly<Record<BackupOperation, string>> = {
  ownership: 'cannot check who owns remote.storage.url',
  tail: 'cannot back up the latest records',
  metadata: 'cannot back up the cluster metadata',
  collect: 'cannot collect garbage in remote storage',
};

export class NodeBackup {
  readonly ownership: PrefixOwnership;
  readonly #options: NodeBackupOptions;
  readonly #context: BackupContext;
  readonly #stallFile: StallFile;
  readonly #uploaders: { readonly recoveryPoint: Millis | undefined }[] = [];
  #tails: TailUploader | undefined;

  constructor(options: NodeBackupOptions) {
    const { world, logger, metrics } = options;
    const log = new RateLimitedLog(world, logger);
    const errors = metrics.counter({
      name: 'tidelog_remote_backup_errors_total',
      help: 'Failed attempts to upload a tail or the metadata, to collect garbage or to check the ownership.',
      labels: ['operation'],
    });
    this.#options = options;
    this.#stallFile = new StallFile(options);
    this.#context = {
      ...options,
      onBucketError: (operation, { kind, key, detail, isTransient, isObjectFault }) => {
        errors.add(1, { operation });
        const advice = isObjectFault ? 'run "tidelog remote verify"' : 'retrying';
        log.write(
          isTransient ? 'warn' : 'error',
          operation,
          { kind, key },
          `${failures[operation]}: ${detail}; ${advice}`,
        );
        this.#recordStall();
      },
    };
    const blockedSince = this.#stallFile.read() ?? world.clock.monotonic();
    this.ownership = new PrefixOwnership({ ...this.#context, blockedSince });
    this.ownership.onCheck(() => this.#recordStall());
    this.#exposeMetrics();
  }

  /**
   * Returns the age of the oldest committed record or metadata change that this node has yet to upload, or 0 if there
   * is none. Returns undefined in a read-only cluster, which has no backup by design.
   */
  recoveryPointAgeMs(): Millis | undefined {
    if (this.ownership.status.state === 'readOnly') return undefined;
    const now = this.#options.world.clock.monotonic();
    return now - Math.min(now, ...this.#uploaders.map(({ recoveryPoint }) => recoveryPoint ?? now));
  }

  /**
   * Returns the offset up to which the bucket has a partition that this node leads. Returns Infinity if the partition
   * is not backed up, or if the cluster has no backup until an operator intervenes.
   */
  endOffsetOf(partition: RemotePartition): number {
    const { state } = this.ownership.status;
    return state === 'owner' || state === 'checking' ? (this.#tails?.endOffsetOf(partition) ?? 0) : Infinity;
  }

  addBroker(source: TailSource): StopBackup {
    const tails = new TailUploader({ ...this.#context, ownership: this.ownership, source });
    this.#tails = tails;
    this.#uploaders.push(tails);
    return () => tails.finish(this.#finishTimeoutMs);
  }

  addController(controller: BackupController, clusterId: string): StopBackup {
    const options = { ...this.#context, ownership: this.ownership, controller };
    const claimer = new PrefixClaimer(options);
    const images = new ImageUploader({ ...options, clusterId });
    const collector = new GarbageCollector({ ...options, uploaded: () => images.uploaded });
    this.#uploaders.push(images);
    return () => {
      claimer.stop();
      collector.stop();
      return images.finish(this.#finishTimeoutMs);
    };
  }

  get #finishTimeoutMs(): Millis {
    return this.#options.bucket.failure === undefined ? finishTimeoutMs : 0;
  }

  #recordStall(): void {
    const { world, settings } = this.#options;
    const ageMs = this.recoveryPointAgeMs() ?? 0;
    if (ageMs > 2 * settings.current['remote.tail.interval.ms']) this.#stallFile.write(world.clock.monotonic() - ageMs);
    else if (this.ownership.blockedSince === undefined) this.#stallFile.remove();
  }

  #exposeMetrics(): void {
    const { metrics } = this.#options;
    metrics.gaugeOf(
      {
        name: 'tidelog_remote_recovery_point_age_seconds',
        help: 'Age of the oldest committed record or metadata change that this node has yet to upload, or 0.',
      },
      () => {
        const ageMs = this.recoveryPointAgeMs();
        return ageMs === undefined ? [] : ageMs / 1000;
      },
    );
    metrics.gaugeOf(
      { name: 'tidelog_remote_prefix_owned', help: '1 if this node may write to remote.storage.url, otherwise 0.' },
      () => Number(this.ownership.generation !== undefined),
    );
    metrics.gaugeOf(
      { name: 'tidelog_remote_generation', help: "The cluster's generation in the bucket. Each restore raises it." },
      () => this.ownership.status.generation ?? 0,
    );
  }
}

interface StallFileOptions {
  readonly world: Pick<World, 'clock' | 'disk'>;
  readonly logger: Logger;
  readonly directory: string;
}

/**
 * Persists the time at which uploads stalled, so that a restart during an outage does not reset the recovery point.
 *
 * The methods take and return monotonic times. The file holds a wall-clock time.
 */
class StallFile {
  readonly #options: StallFileOptions;
  readonly #path: string;
  /** The content that the file must have next, or null if it must be removed. Undefined if no update is due. */
  #next: Buffer | null | undefined;
  #isUpdating = false;

  constructor(options: StallFileOptions) {
    this.#options = options;
    this.#path = `${options.directory}/backup-stalled-since`;
  }

  /** Blocks the event loop, so call it only at startup. */
  read(): Millis | undefined {
    const { clock, disk } = this.#options.world;
    try {
      const wall = Number(disk.stat(this.#path) && disk.readFile(this.#path).toString());
      return Number.isNaN(wall) ? undefined : clock.monotonic() - Math.max(0, clock.wall() - wall);
    } catch (error) {
      this.#onError(error);
      return undefined;
    }
  }

  /** Creates the file in the background. An existing file is not rewritten. */
  write(since: Millis): void {
    const { clock } = this.#options.world;
    void this.#update(Buffer.from(`${Math.round(clock.wall() - (clock.monotonic() - since))}\n`));
  }

  /** Removes the file in the background. */
  remove(): void {
    void this.#update(null);
  }

  async #update(wanted: Buffer | null): Promise<void> {
    const { disk } = this.#options.world;
    this.#next = wanted;
    if (this.#isUpdating) return;
    this.#isUpdating = true;
    while (this.#next !== undefined) {
      const content = this.#next;
      this.#next = undefined;
      try {
        const exists = (await disk.statAsync(this.#path)) !== undefined;
        if (exists && content === null) await disk.removeAsync(this.#path);
        else if (!exists && content !== null) await disk.replaceFileAsync(this.#path, content);
      } catch (error) {
        this.#onError(error);
      }
    }
    this.#isUpdating = false;
  }

  /** The file only improves a metric, so a full or failing disk is not an error here. */
  #onError(error: unknown): void {
    if (!(error instanceof DiskError)) throw error;
    this.#options.logger.debug({ err: error }, `cannot access ${this.#path}`);
  }
}
