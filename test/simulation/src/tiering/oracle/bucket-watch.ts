/**
 * Follows the committed remote pointers and the writes to the object store, and checks these invariants:
 *
 *  - No object is overwritten with different content.
 *  - Every object that a committed pointer references exists, and the segments cover its offsets without a gap.
 *  - The remote end offset never decreases.
 *  - A replica deletes local records only below the committed remote end or the log start offset.
 *
 * The checks that read the store are asynchronous, but they complete before the next simulated event.
 */
import { must } from '@tidelog/base';
import { hasRemoteData, sameRemotePointer, type MetadataImage, type RemotePointer } from '@tidelog/metadata';
import { parseKey, type RemotePartition, type RemoteSegment } from '@tidelog/remote';
import type { SimCluster } from '../../cluster/sim-cluster.ts';
import { Violation } from '../../violation.ts';
import type { SimObjectStore, Write } from '../sim-object-store.ts';
import { segmentsOf } from './remote-log.ts';

export interface CommittedLog extends RemotePartition {
  readonly topic: string;
  readonly pointer: RemotePointer;
  readonly segments: readonly RemoteSegment[];
}

export class BucketWatch {
  /** Called once for each segment that a committed pointer references. */
  onSegment: (log: CommittedLog, segment: RemoteSegment) => Promise<void> = () => Promise.resolve();
  /** Called when `logOf` has a new result. */
  onLog: () => void = () => undefined;
  readonly #cluster: SimCluster;
  readonly #store: SimObjectStore;
  readonly #logs = new Map<string, CommittedLog>();
  readonly #seenSegments = new Set<string>();
  #image: MetadataImage | undefined;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.#store = must(cluster.objectStore);
    this.#store.beforeWrite.add((write) => this.#beforeWrite(write));
  }

  /** The newest metadata image of any broker. */
  get image(): MetadataImage | undefined {
    return this.#image;
  }

  /** The remote logs of all topics that have not been deleted. */
  get logs(): CommittedLog[] {
    return [...this.#logs.values()].filter(({ topicId }) => this.#image?.topics.getById(topicId) !== undefined);
  }

  logOf(partition: RemotePartition): CommittedLog | undefined {
    return this.#logs.get(keyOf(partition));
  }

  poll(): void {
    const brokers = this.#cluster.nodes.flatMap(({ id, node }) => {
      return node?.broker === undefined ? [] : [{ id, replicas: node.broker.broker.replicas }];
    });
    const [newest] = brokers.map(({ replicas }) => replicas.image).toSorted((a, b) => b.offset - a.offset);
    if (newest !== undefined) this.onImage(newest);
    for (const { id, replicas } of brokers) {
      for (const { topic, topicId, partition, log } of replicas.all()) {
        if (log === undefined || log.localLogStartOffset <= log.logStartOffset) continue;
        const placed = this.#image?.topics.partition(topicId, partition);
        const remoteEnd = placed?.remote?.endOffset ?? 0;
        if (placed === undefined || log.localLogStartOffset <= remoteEnd) continue;
        // A follower may restart at its leader's log start offset before the controller has recorded that offset.
        if (log.localLogStartOffset <= this.#cluster.deletedRecords.endOf(`${topic}-${partition}`)) continue;
        const detail = `node ${id} has no records below ${log.localLogStartOffset}, but the remote end is ${remoteEnd}`;
        this.#cluster.fail(new Violation('deleted before upload', `${topic}-${partition}: ${detail}`));
      }
    }
  }

  onImage(image: MetadataImage): void {
    const before = this.#image;
    if (before !== undefined && image.offset <= before.offset) return;
    this.#image = image;
    for (const { id: topicId, name: topic, partitions } of image.topics.byId.values()) {
      for (const [partition, { remote: pointer }] of partitions) {
        const previous = before?.topics.partition(topicId, partition)?.remote;
        if (pointer === undefined || sameRemotePointer(pointer, previous)) continue;
        if (pointer.endOffset < (previous?.endOffset ?? 0)) {
          const detail = `${topic}-${partition}: from ${previous?.endOffset} to ${pointer.endOffset}`;
          this.#cluster.fail(new Violation('remote end decreased', detail));
        }
        this.#onPointer({ topic, topicId, partition, pointer }).catch((error: unknown) => this.#cluster.fail(error));
      }
    }
  }

  async #onPointer(moved: Omit<CommittedLog, 'segments'>): Promise<void> {
    const { bucket } = this.#store;
    const log = { ...moved, segments: await segmentsOf(bucket, moved.pointer.manifest) };
    this.#logs.set(keyOf(log), log);
    this.onLog();
    checkCoverage(log);
    for (const segment of log.segments) {
      if (!bucket.objects.has(segment.key)) throw missing(log, `${segment.key} does not exist`);
      if (this.#seenSegments.has(segment.key)) continue;
      this.#seenSegments.add(segment.key);
      await this.onSegment(log, segment);
    }
  }

  #beforeWrite({ node, key, content }: Write): void {
    const existing = this.#store.bucket.objects.get(key);
    if (existing === undefined || content?.equals(existing) === true) return;
    if (content !== undefined) return this.#cluster.fail(new Violation('object overwritten', `${key} by node ${node}`));
    const parsed = parseKey(key);
    if (parsed === undefined || !('topicId' in parsed)) return;
    // A deletion waits for several seconds after the pointer has moved, so the last poll is recent enough.
    const log = this.logOf(parsed);
    if (log === undefined || this.#image?.topics.getById(log.topicId) === undefined) return;
    if (referencedKeys(log).includes(key)) this.#cluster.fail(missing(log, `node ${node} deleted ${key}`));
  }
}

export function referencedKeys({ pointer, segments }: CommittedLog): string[] {
  return [pointer.manifest, `${pointer.manifest}.copy`, ...segments.map(({ key }) => key)];
}

function checkCoverage({ topic, partition, pointer, segments }: CommittedLog): void {
  if (!hasRemoteData(pointer)) return;
  let end = pointer.startOffset;
  for (const { baseOffset, nextOffset } of segments) if (baseOffset <= end) end = Math.max(end, nextOffset);
  if (end === pointer.endOffset) return;
  const range = `${pointer.startOffset} to ${pointer.endOffset}`;
  throw new Violation(
    'offset gap',
    `${topic}-${partition}: the remote log spans ${range}, but its segments end at ${end}`,
  );
}

function missing({ topic, partition, pointer }: CommittedLog, detail: string): Violation {
  return new Violation('referenced object missing', `${topic}-${partition} with ${pointer.manifest}: ${detail}`);
}

function keyOf({ topicId, partition }: RemotePartition): string {
  return `${topicId}-${partition}`;
}
