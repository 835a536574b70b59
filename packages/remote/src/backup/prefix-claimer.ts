/**
 * Maintains the cluster's claim to its prefix on the active controller.
 *
 *    no claim ──prefix empty──▶ CLAIMING ──no rival──▶ OWNER ◀──promotion── READ_ONLY
 *
 * The owner ID is committed before the first claim is written, so that the next controller recognizes the claim.
 */
import { BucketError, randomUuid, sleep, type Millis, type PeriodicTask } from '@tidelog/base';
import { isRemoteStorageEnabled, RemoteOwnerState, type MetadataImage, type RemoteOwnerImage } from '@tidelog/metadata';
import { objectFault } from '../format/copies.ts';
import { parseCheckpointKey } from '../format/keys.ts';
import { readMetadataObject } from '../format/metadata-object.ts';
import { BackupConflictError, createBackupTask } from './backup-context.ts';
import { nextGeneration, tryClaim } from './claims.ts';
import { isSameOwner, ownershipOf, rivalsOf, type PrefixListing } from './core/ownership.ts';
import type { ControllerContext } from './prefix-ownership.ts';
import { isBackupLive, listRecentCheckpoints, readFirstCheckpoint } from './stored-backup.ts';

const maxPollMs = 500;

export class PrefixClaimer {
  readonly #context: ControllerContext;
  readonly #task: PeriodicTask;
  /** The last listing with a conflict that this controller has examined. */
  #examined: PrefixListing | undefined;
  /** A promotion can outlast its command. A second check would take this cluster's checkpoints for another's. */
  #promotion: Promise<number | string> | undefined;

  constructor(context: ControllerContext) {
    this.#context = context;
    this.#task = createBackupTask(context, {
      step: () => this.#step(),
      retryMs: context.settings.current['remote.tail.interval.ms'],
      onBucketError: (error) => context.onBucketError('ownership', error),
    });
    context.ownership.onCheck(() => this.#task.wake());
  }

  stop(): void {
    this.#task.stop();
  }

  /** Claims the next generation, unless the cluster is the owner. Returns its generation, or an error message. */
  promote(options: { readonly isForced: boolean }): Promise<number | string> {
    if (options.isForced) return this.#promote(options);
    this.#promotion ??= this.#promote(options).finally(() => (this.#promotion = undefined));
    return this.#promotion;
  }

  async #promote({ isForced }: { readonly isForced: boolean }): Promise<number | string> {
    const { world, bucket, controller, ownership } = this.#context;
    const {
      activeEpoch = -1,
      image: { remoteOwner: owner, remoteCheckpoint },
    } = controller;
    await ownership.check();
    if (ownership.generation !== undefined) return ownership.generation;
    if (owner === undefined || ownership.status.state === 'checking') return ownership.status.message;
    const recent = await listRecentCheckpoints(bucket, remoteCheckpoint?.key);
    // The garbage collector of the new owner would delete the other cluster's objects.
    if (ownership.isRecognized !== true && recent.length > 0)
      return 'remote.storage.url has the backup of an unrelated cluster. Correct the URL, or use an empty prefix';
    const generation = await nextGeneration(bucket, Math.max(owner.generation, recent.at(-1)?.generation ?? 0));
    const last = parseCheckpointKey(remoteCheckpoint?.key ?? '');
    if (!isForced && (last && (await readFirstCheckpoint(bucket, [last]))) === undefined) {
      return (
        "remote.storage.url does not have this cluster's last checkpoint, so it may lack tiered records too. Check " +
        'the URL, restore again from a newer checkpoint, or use --force'
      );
    }
    if (!isForced && (await isBackupLive(world, bucket, recent))) {
      return 'another cluster is still writing to remote.storage.url. Stop it, or use --force to end its backup';
    }
    const next = { generation, ownerId: randomUuid(world.random), state: RemoteOwnerState.OWNER };
    const isClaimed = (await tryClaim(bucket, next, world.random)) && (await this.#commit(activeEpoch, owner, next));
    return isClaimed
      ? generation
      : `another cluster or controller has interrupted the claim to generation ${generation}`;
  }

  async #step(): Promise<Millis> {
    const { controller, ownership, settings } = this.#context;
    const { listing } = ownership;
    const { image, activeEpoch } = controller;
    if (
      activeEpoch !== undefined &&
      isRemoteStorageEnabled(image) &&
      listing &&
      isSameOwner(listing.owner, image.remoteOwner)
    ) {
      const { state } = ownershipOf(listing.owner, listing);
      if (state === 'checking') await this.#claim(activeEpoch, listing);
      if (state === 'foreign' && this.#examined !== listing) {
        await this.#examineConflict(image, listing);
        this.#examined = listing;
      }
    }
    return Math.min(settings.current['remote.tail.interval.ms'], maxPollMs);
  }

  async #claim(epoch: number, { owner }: PrefixListing): Promise<void> {
    const { world, bucket, settings, ownership } = this.#context;
    if (owner === undefined) {
      await this.#commit(epoch, owner, {
        generation: 1,
        ownerId: randomUuid(world.random),
        state: RemoteOwnerState.CLAIMING,
      });
    } else if (await tryClaim(bucket, owner, world.random)) {
      await this.#commit(epoch, owner, { ...owner, state: RemoteOwnerState.OWNER });
    } else {
      // Both competing clusters may have withdrawn their claims. A random delay keeps them from colliding again.
      await sleep(world, world.random.below(settings.current['remote.tail.interval.ms']));
      await ownership.check();
    }
  }

  /** Writes a lost claim again, and stops a cluster that has started empty instead of being restored. */
  async #examineConflict(image: MetadataImage, { owner, claims, hasLaterCheckpoint }: PrefixListing): Promise<void> {
    const { world, bucket, clusterId, ownership } = this.#context;
    if (owner !== undefined && (hasLaterCheckpoint || rivalsOf(owner, claims).length > 0)) return;
    const recent = await listRecentCheckpoints(bucket, image.remoteCheckpoint?.key);
    const newest = await readFirstCheckpoint(bucket, recent.reverse());
    const stored = newest && (await readMetadataObject(bucket, newest.imageKey).catch(objectFault));
    if (stored === undefined || stored instanceof BucketError) return;
    if (owner !== undefined) {
      if (isSameOwner(owner, stored.image.remoteOwner) && (await tryClaim(bucket, owner, world.random)))
        await ownership.check();
    } else if (hasAlwaysHadBucket(image) || stored.clusterId === clusterId) {
      throw new BackupConflictError(
        `remote.storage.url has a backup of cluster ${stored.clusterId}, but this cluster was not restored from it. ` +
          'To recover the data, move all log directories aside and run "tidelog backup restore". To run a separate ' +
          'cluster instead, give it its own prefix in remote.storage.url',
      );
    }
  }

  #commit(epoch: number, expected: RemoteOwnerImage | undefined, next: RemoteOwnerImage): Promise<boolean> {
    return this.#context.controller.commit(epoch, ({ remoteOwner }) =>
      isSameOwner(remoteOwner, expected) ? [{ type: 'remoteOwner', ...next }] : [],
    );
  }
}

/**
 * Returns false for a cluster that is older than its remote.storage.url, which a wrong URL must not stop. In a cluster
 * with a bucket, the controller sets remote.storage.enable on every new topic. Older topics get it with the claim.
 */
function hasAlwaysHadBucket({ topics, configs }: MetadataImage): boolean {
  return [...topics].every(({ name }) => configs.topic(name).has('remote.storage.enable'));
}
