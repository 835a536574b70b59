/**
 * Maintains the cluster's claim to its prefix on the active controller.
 *
 *    no claim ──prefix empty──▶ CLAIMING ──no rival──▶ OWNER ──bucket has newer metadata──▶ OUTDATED
 *                                  ▲                                                           │
 *                                  └────────────── remote.storage.claim.generation ────────────┘
 *
 * The setting also starts a new claim if the prefix has lost the cluster's claim, or a restore has superseded it.
 * The owner ID is committed before the claim is written, so that the next controller recognizes the claim.
 */
import { randomUuid, sleep, type Millis, type PeriodicTask } from '@tidelog/core';
import { isRemoteStorageEnabled, RemoteOwnerState, type MetadataImage, type RemoteOwnerImage } from '@tidelog/metadata';
import { createBackupTask, type BackupContext, type BackupController } from './backup-context.ts';
import { tryClaim } from './claims.ts';
import { isSameOwner, nextGeneration, ownershipOf, type PrefixListing } from './core/ownership.ts';
import type { PrefixOwnership } from './prefix-ownership.ts';

export interface PrefixClaimerOptions extends BackupContext {
  readonly controller: BackupController;
  readonly ownership: PrefixOwnership;
}

export class PrefixClaimer {
  readonly #options: PrefixClaimerOptions;
  readonly #task: PeriodicTask;

  constructor(options: PrefixClaimerOptions) {
    this.#options = options;
    this.#task = createBackupTask(options, {
      step: () => this.#step(),
      retryMs: options.settings.current['remote.tail.interval.ms'],
      onBucketError: (error) => options.onBucketError('ownership', error),
    });
    options.ownership.onCheck(() => this.#task.wake());
  }

  stop(): void {
    this.#task.stop();
  }

  async #step(): Promise<Millis> {
    const { controller, ownership, settings } = this.#options;
    const { listing } = ownership;
    const { image } = controller;
    if (
      controller.isActive &&
      isRemoteStorageEnabled(image) &&
      listing &&
      isSameOwner(listing.owner, image.remoteOwner)
    ) {
      const next = await this.#nextClaim(image, listing);
      if (next !== undefined) {
        await controller.commit(({ remoteOwner }) =>
          isSameOwner(remoteOwner, listing.owner) ? [{ type: 'remoteOwner', ...next }] : [],
        );
      }
    }
    return settings.current['remote.tail.interval.ms'];
  }

  async #nextClaim(image: MetadataImage, listing: PrefixListing): Promise<RemoteOwnerImage | undefined> {
    const { world, bucket, settings } = this.#options;
    const { owner, claims, aheadOffset } = listing;
    const { state } = ownershipOf(image, listing);
    const begin = (generation: number): RemoteOwnerImage => {
      return { generation, ownerId: randomUuid(world.random), state: RemoteOwnerState.CLAIMING };
    };
    if (owner === undefined) return state === 'checking' ? begin(1) : undefined;
    if (state === 'outdated' || state === 'missing' || state === 'superseded') {
      // Only the exact value counts, so that a setting that was left behind cannot undo a later restore.
      const requested = settings.current['remote.storage.claim.generation'];
      return requested === nextGeneration(owner.generation, claims) ? begin(requested) : undefined;
    }
    if (state !== 'checking') return undefined;
    if (owner.state === RemoteOwnerState.OWNER) {
      return image.offset < aheadOffset ? { ...owner, state: RemoteOwnerState.OUTDATED } : undefined;
    }
    if (await tryClaim(bucket, owner, world.random)) return { ...owner, state: RemoteOwnerState.OWNER };
    // Both competing clusters may have withdrawn their claims. A random delay keeps them from colliding again.
    await sleep(world, world.random.below(settings.current['remote.tail.interval.ms']));
    await this.#options.ownership.check();
    return undefined;
  }
}
