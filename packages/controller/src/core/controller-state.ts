/**
 * The controller's view of the metadata: the committed image and, on the active controller, the images of the batches
 * that are appended but not yet committed. New decisions are based on the latest image.
 *
 *    committed ──▶ [batch to 12] ──▶ [batch to 15] ──▶ image, used for decisions
 *        ▲  commitTo(12) advances this; revert() discards everything to its right
 *
 * Images share structure, so each uncommitted batch costs only the memory of its changes. The indexes track the latest
 * image and are rebuilt after a revert, which happens only when leadership is lost.
 */
import { assert, must, type Steps } from '@tidelog/base';
import {
  emptyMetadataImage,
  MetadataDelta,
  type AnyMetadataRecord,
  type MetadataImage,
  type MetadataProvenance,
} from '@tidelog/metadata';
import { MetadataUsage } from './metadata-limits.ts';
import { PartitionIndex } from './partition-index.ts';
import { TopicCollisions } from './topics/topic-names.ts';

/** Records that have been validated against the latest image but not yet applied to it. */
export interface Prepared {
  readonly delta: MetadataDelta;
  /** The image with the records applied. Its offset and epoch are not final. */
  readonly image: MetadataImage;
  readonly version: number;
}

export class ControllerState {
  #committed: MetadataImage = emptyMetadataImage;
  #image: MetadataImage = emptyMetadataImage;
  /** The image after each uncommitted batch, oldest first. */
  #uncommitted: MetadataImage[] = [];
  /** Counts the changes to the contents of the latest image. A commit changes only its offset. */
  #version = 0;
  #index = new PartitionIndex();
  #collisions = new TopicCollisions();
  #usage = new MetadataUsage();

  /** The latest metadata image, including uncommitted records. */
  get image(): MetadataImage {
    return this.#image;
  }

  get committed(): MetadataImage {
    return this.#committed;
  }

  get index(): PartitionIndex {
    return this.#index;
  }

  get collisions(): TopicCollisions {
    return this.#collisions;
  }

  get usage(): MetadataUsage {
    return this.#usage;
  }

  get hasUncommitted(): boolean {
    return this.#uncommitted.length > 0;
  }

  /** Replays records into a delta without changing the state. Throws ReplayError if they conflict with the image. */
  *prepare(records: Iterable<AnyMetadataRecord>): Steps<Prepared> {
    const version = this.#version;
    const delta = new MetadataDelta(this.#image);
    for (const record of records) {
      delta.replay(record);
      yield;
    }
    const image = delta.apply(delta.image);
    yield;
    return { delta, image, version };
  }

  /** Applies prepared records after they have been appended. `provenance` has the offset of the last one. */
  appended(prepared: Prepared, provenance: MetadataProvenance): void {
    assert(provenance.offset > (this.#uncommitted.at(-1)?.offset ?? -1), 'batches must be appended in offset order');
    this.#advance(prepared, provenance);
    this.#uncommitted.push(this.#image);
  }

  /** Marks the batches that this controller appended as committed, up to the given offset. */
  commitTo(provenance: MetadataProvenance): void {
    let count = 0;
    while (count < this.#uncommitted.length && must(this.#uncommitted[count]).offset <= provenance.offset) count++;
    if (count > 0) {
      this.#committed = must(this.#uncommitted[count - 1]);
      this.#uncommitted = this.#uncommitted.slice(count);
    }
    this.#committed = { ...this.#committed, ...provenance };
    if (this.#uncommitted.length === 0) this.#image = this.#committed;
  }

  /** Discards all uncommitted changes. */
  revert(): void {
    if (this.#uncommitted.length === 0) return;
    this.#uncommitted = [];
    this.#restart(this.#committed);
  }

  /** Applies committed records written by another controller, or by this one in an earlier epoch. */
  replay(prepared: Prepared, provenance: MetadataProvenance): void {
    assert(this.#uncommitted.length === 0, 'cannot replay committed records while there are uncommitted changes');
    this.#advance(prepared, provenance);
    this.#committed = this.#image;
  }

  /** Replaces the whole state with the contents of a snapshot. */
  reset(records: Iterable<AnyMetadataRecord>, provenance: MetadataProvenance): void {
    this.#uncommitted = [];
    const delta = new MetadataDelta(emptyMetadataImage);
    for (const record of records) delta.replay(record);
    this.#committed = delta.apply(provenance);
    this.#restart(this.#committed);
  }

  #advance({ delta, image, version }: Prepared, { offset, epoch }: MetadataProvenance): void {
    assert(version === this.#version, 'the metadata image changed after the records were prepared');
    this.#version++;
    this.#usage.apply(delta.image, delta.changes);
    this.#image = { ...image, offset, epoch };
    this.#index.apply(delta.changes);
    this.#collisions.apply(delta.changes);
  }

  #restart(image: MetadataImage): void {
    this.#version++;
    this.#image = image;
    this.#index = PartitionIndex.of(image);
    this.#collisions = TopicCollisions.of(image);
    this.#usage = MetadataUsage.of(image);
  }
}
