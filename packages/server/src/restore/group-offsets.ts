/** Reads the consumer groups' offsets in one topic from a checkpoint, by replaying its `__consumer_offsets`. */
import { loadBatch, OffsetRewind } from '@tidelog/coordinator';
import { BucketError, must, offsetsTopic, Scheduler, sleep, type Bucket, type Chunks, type World } from '@tidelog/base';
import { hasRemoteData, type TopicImage } from '@tidelog/metadata';
import { batchesOf, type ResponseOf, type RestoreTopic } from '@tidelog/protocol';
import { loadAhead, Manifests, readSegment, readTails, type StoredBackup } from '@tidelog/remote';
import { entriesOf } from './restored-metadata.ts';

type GroupOffsets = ResponseOf<typeof RestoreTopic>['groupOffsets'];

/** Well below the timeout of a forwarded request. */
const maxWaitMs = 10_000;
const concurrentPartitions = 8;

export class GroupOffsetReader {
  readonly #world: World;
  readonly #bucket: Bucket;
  /** The downloads whose result no caller has received yet. */
  readonly #downloads = new Map<string, Promise<GroupOffsets>>();

  constructor(world: World, bucket: Bucket) {
    this.#world = world;
    this.#bucket = bucket;
  }

  /** Returns undefined if the download needs more time. It continues, and a later call gets its result or error. */
  async read(backup: StoredBackup, topic: TopicImage): Promise<GroupOffsets | undefined> {
    const id = `${backup.checkpoint.key} ${topic.id}`;
    const download = this.#downloads.get(id) ?? this.#download(backup, topic);
    this.#downloads.set(id, download);
    const wait = new AbortController();
    const settled = await Promise.race([Promise.allSettled([download]), sleep(this.#world, maxWaitMs, wait.signal)]);
    wait.abort();
    if (!Array.isArray(settled)) return undefined;
    this.#downloads.delete(id);
    return download;
  }

  async #download(backup: StoredBackup, topic: TopicImage): Promise<GroupOffsets> {
    const source = backup.image.topics.get(offsetsTopic);
    if (source === undefined) return [];
    const manifests = new Manifests(this.#bucket);
    const scheduler = Scheduler.of(this.#world);
    const shards = new Map(entriesOf(backup, source).map((entry) => [entry, new OffsetRewind()]));
    const replay = async (shard: OffsetRewind, batches: Chunks | BucketError): Promise<void> => {
      if (batches instanceof BucketError) throw batches;
      for (const batch of batchesOf(batches)) {
        loadBatch(shard, batch);
        if (scheduler.mustYield) await scheduler.yield();
      }
    };
    const segmentReplays = loadAhead(shards, concurrentPartitions, async ([{ pointer }, shard]) => {
      if (!hasRemoteData(pointer)) return;
      for await (const segment of manifests.segments(await manifests.load(pointer.manifest), pointer.startOffset))
        for await (const batches of readSegment(this.#bucket, segment)) await replay(shard, batches);
    });
    await Array.fromAsync(segmentReplays);
    for await (const group of readTails(this.#bucket, [...shards.keys()], scheduler)) {
      for (const [entry, pieces] of group)
        for (const { content } of pieces) await replay(must(shards.get(entry)), content);
    }
    for (const [{ transactions }, shard] of shards) {
      for (const { producerId, isCommitting, mayHaveEnded } of transactions)
        if (isCommitting && mayHaveEnded !== true) shard.loadMarker({ producerId, isCommit: true });
    }
    // In a partial checkpoint, a group can be ahead of the topic. It would then skip new records.
    const ends = entriesOf(backup, topic).map(({ endOffset }) => endOffset);
    return [...shards.values()]
      .flatMap((shard) => [...shard.offsetsOf(topic)])
      .map((one) => ({ ...one, offset: Math.min(one.offset, ends[one.partition] ?? 0) }));
  }
}
