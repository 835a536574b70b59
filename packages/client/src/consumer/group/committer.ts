/**
 * Commits offsets to the group coordinator. At most one request is in flight, so that a retry cannot undo a later
 * commit. The commits that queue up meanwhile share requests.
 */
import type { Millis } from '@tidelog/base';
import { ErrorCode, errorName, OffsetCommit } from '@tidelog/protocol';
import type { Cluster } from '../../cluster/cluster.ts';
import { routeTo } from '../../cluster/target.ts';
import { brokerError, KafkaError } from '../../kafka-error.ts';
import { blockedText, type ProblemList } from '../../problem-list.ts';
import type { ConsumerGroupMetadata } from '../../producer/transaction-manager.ts';
import type { AssignedPartitions } from '../assigned-partitions.ts';
import type { RecordSource } from '../message.ts';
import type { PartitionBuffer } from '../partition-buffer.ts';

export interface CommitterOptions {
  readonly cluster: Cluster;
  readonly problems: ProblemList;
  readonly groupId: string;
  readonly instanceId: string | null;
  readonly member: () => ConsumerGroupMetadata;
  readonly buffers: AssignedPartitions;
  readonly isTransacting: () => boolean;
  readonly mayStoreRanges: () => boolean;
  readonly keptCommits: ReadonlySet<string> | undefined;
}

export interface Committed {
  readonly buffer: PartitionBuffer;
  readonly offset: number;
  readonly leaderEpoch?: number | undefined;
  readonly metadata?: string | undefined;
  /** The buffer's source, if the offset is its position. A later seek replaces the source. */
  readonly source?: RecordSource;
  /** True if the metadata is the partition's finished ranges, without which the commit is still correct. */
  readonly hasRanges?: boolean;
}

/** The errors of a request, by partition name. */
type Rejections = ReadonlyMap<string, KafkaError>;

/** One call of `commitTo`. */
interface ExplicitCommit {
  readonly offsets: readonly Committed[];
  /** The member ID and epoch from when the commit was requested. */
  readonly former: ConsumerGroupMetadata;
  /** Set once a request has taken over this commit. */
  result?: Promise<Rejections>;
}

/**
 * The interval at which a consumer that has not joined its group recommits unchanged offsets, to keep them from
 * expiring. If a group has no members, the broker deletes each offset once offsets.retention.minutes (default 7 days)
 * have passed since its last commit.
 */
export const recommitIntervalMs: Millis = 600_000;
/** Names a commit in health problems. */
export const commitAction = 'The offset commit';
/** How often a commit visits all partitions to find those offsets. */
const expiryCheckMs: Millis = 1000;

export class Committer {
  readonly #options: CommitterOptions;
  readonly #committedAt = new WeakMap<PartitionBuffer, Millis>();
  readonly #aborting = new AbortController();
  #expiryCheckedAt: Millis = -Infinity;
  /** Why the commit in flight is being retried. */
  #lastFailure: unknown;
  #running: Promise<unknown> = Promise.resolve();
  /** The unsent explicit commits since the last call of `commit`, which must not be overtaken. In call order. */
  #consecutive = new Set<ExplicitCommit>();
  /** Numbers the calls of `commit`. */
  #lastCall = 0;
  /** The processed offsets of all assigned partitions have been committed since the call with this number. */
  #lastCoveredCall = 0;
  /** False once the coordinator has rejected finished ranges, because its limit is below Kafka's default. */
  #storesRanges = true;

  constructor(options: CommitterOptions) {
    this.#options = options;
  }

  /**
   * Commits the processed offsets and finished ranges that have changed, including offsets that a seek has moved
   * backward. A consumer that has not joined its group also recommits unchanged offsets periodically. `only` selects
   * the partitions.
   *
   * Resolves with the first partition error, if any. After an error, the partition's next owner reprocesses the
   * uncommitted messages.
   */
  commit(only?: readonly PartitionBuffer[]): Promise<KafkaError | undefined> {
    const { buffers } = this.#options;
    const candidates = only ?? this.#findCandidates();
    // The ranges are encoded only for a request, because each handler may call this method.
    const requested = this.#uncommitted(candidates, ({ commits }) => commits.finishedRanges);
    const former = this.#options.member();
    const call = ++this.#lastCall;
    this.#consecutive = new Set();
    return this.#enqueue(async () => {
      // Another call's request can omit revoked partitions and recommits, which have no source.
      const isOrdinary = requested.every(({ buffer, source }) => buffers.has(buffer) && source !== undefined);
      if (only === undefined && isOrdinary && call <= this.#lastCoveredCall) return undefined;
      const lastWaitingCall = this.#lastCall;
      // A lost partition has no position anymore, so it is not among the offsets to send.
      const lost = requested.find(({ buffer, offset }) => {
        return !buffers.has(buffer) && buffer.nextCommit === undefined && offset !== buffer.commits.offset;
      });
      // An earlier commit in the queue may have changed the committed offsets of other partitions.
      const changed = this.#uncommitted(only ?? new Set([...candidates, ...buffers.uncommitted]), this.#rangesOf);
      const [rejection] = changed.length === 0 ? [] : (await this.#commitProcessed(changed, former)).values();
      if (only === undefined && rejection === undefined) this.#lastCoveredCall = lastWaitingCall;
      if (rejection !== undefined || lost === undefined) return rejection;
      const text = `Cannot commit offset ${lost.offset} of ${lost.buffer.name}: the partition was lost`;
      return new KafkaError('REBALANCE_IN_PROGRESS', text);
    });
  }

  /** Commits the given offsets, even if they are lower than the current ones. */
  commitTo(offsets: readonly Committed[]): Promise<KafkaError | undefined> {
    const call: ExplicitCommit = { offsets, former: this.#options.member() };
    const consecutive = this.#consecutive.add(call);
    return this.#enqueue(async () => {
      // The later calls of `commit` must overwrite these offsets.
      this.#lastCoveredCall = 0;
      const rejections = await (call.result ?? this.#commitShared(call, consecutive));
      return offsets.map(({ buffer }) => rejections.get(buffer.name)).find((error) => error !== undefined);
    });
  }

  /** Resolves when no commit is in flight or queued. */
  async idle(): Promise<void> {
    const last = this.#running;
    await last.catch(() => undefined);
    if (last !== this.#running) await this.idle();
  }

  /**
   * Rejects all pending and later commits with CLOSED. A retry after `close` could overwrite the offset of the next
   * consumer, because the coordinator cannot fence a consumer with manual assignment.
   */
  abort(): void {
    this.#aborting.abort(new KafkaError('CLOSED', 'Cannot commit offsets: closing the consumer has timed out'));
  }

  /** Runs a commit after the earlier ones. */
  #enqueue(commit: () => Promise<KafkaError | undefined>): Promise<KafkaError | undefined> {
    const run = (): Promise<KafkaError | undefined> => {
      this.#lastFailure = undefined;
      return this.#options.problems.during(commit(), () => blockedText(commitAction, this.#lastFailure));
    };
    const result = this.#running.then(run, run);
    this.#running = result;
    return result;
  }

  /** Sends the first of the waiting commits, and those after it that can share its request. The latest offsets win. */
  #commitShared(first: ExplicitCommit, waiting: Set<ExplicitCommit>): Promise<Rejections> {
    const member = this.#memberFor(first.offsets, first.former);
    const canShare = ({ offsets, former }: ExplicitCommit): boolean => {
      const { memberId, epoch } = this.#memberFor(offsets, former);
      return memberId === member.memberId && epoch === member.epoch && offsets.every(isPlain);
    };
    const calls = [first];
    waiting.delete(first);
    for (const call of canShare(first) ? waiting : []) {
      if (!canShare(call)) break;
      waiting.delete(call);
      calls.push(call);
    }
    const latest = new Map(calls.flatMap(({ offsets }) => offsets).map((entry) => [entry.buffer.name, entry]));
    const result = this.#commit([...latest.values()], member);
    for (const call of calls) call.result = result;
    return result;
  }

  /**
   * If a partition was revoked or lost while a commit was queued, the coordinator must reject the commit. It therefore
   * gets the member epoch from when it was requested. The member may have rejoined since, and with its new epoch the
   * coordinator would accept the stale offset.
   */
  #memberFor(offsets: readonly Committed[], former: ConsumerGroupMetadata): ConsumerGroupMetadata {
    const { member, buffers } = this.#options;
    return offsets.every(({ buffer }) => buffers.has(buffer)) ? member() : former;
  }

  get #mayExpire(): boolean {
    return this.#options.member().memberId === '';
  }

  #findCandidates(): readonly PartitionBuffer[] {
    const { cluster, buffers } = this.#options;
    const now = cluster.world.clock.monotonic();
    if (!this.#mayExpire || now - this.#expiryCheckedAt < expiryCheckMs) return [...buffers.uncommitted];
    this.#expiryCheckedAt = now;
    return buffers.all;
  }

  readonly #rangesOf = (buffer: PartitionBuffer, offset: number): string => {
    return this.#storesRanges && this.#options.mayStoreRanges() ? buffer.finishedRangesFor(offset) : '';
  };

  #uncommitted(
    buffers: Iterable<PartitionBuffer>,
    rangesOf: (buffer: PartitionBuffer, offset: number) => string,
  ): Committed[] {
    const mayExpire = this.#mayExpire;
    const recommitUpTo = this.#options.cluster.world.clock.monotonic() - recommitIntervalMs;
    const found: Committed[] = [];
    for (const buffer of buffers) {
      const offset = buffer.nextCommit;
      if (offset === undefined || this.#options.keptCommits?.has(buffer.name) === true) continue;
      const { commits, source } = buffer;
      const metadata = rangesOf(buffer, offset);
      // The ranges name the epoch, so a later fetch must not change it.
      const ranges = metadata === '' ? {} : { metadata, leaderEpoch: buffer.leaderEpochFor(offset), hasRanges: true };
      if (offset !== commits.offset || metadata !== commits.finishedRanges)
        found.push({ buffer, offset, source, ...ranges });
      else if (mayExpire && (this.#committedAt.get(buffer) ?? -Infinity) <= recommitUpTo)
        found.push({ buffer, offset, metadata: commits.metadata, ...ranges });
    }
    return found.sort((one, other) => one.buffer.partition - other.buffer.partition);
  }

  /** Retries like the commit itself, because the metadata is usually stale during an outage. */
  async #refreshMetadata(offsets: readonly Committed[]): Promise<void> {
    const { cluster } = this.#options;
    const names = new Set(offsets.map(({ buffer }) => buffer.topic.name));
    const topics = [...names].filter((name) => cluster.metadata.needsRefresh(name));
    if (topics.length > 0) await cluster.connect({ topics, signal: this.#aborting.signal });
  }

  /** Repeats the commit without the finished ranges if the coordinator rejects their size. */
  async #commitProcessed(offsets: readonly Committed[], former: ConsumerGroupMetadata): Promise<Rejections> {
    const { cluster, groupId } = this.#options;
    const rejections = await this.#commit(offsets, this.#memberFor(offsets, former));
    const isTooLarge = (name: string): boolean => rejections.get(name)?.code === 'OFFSET_METADATA_TOO_LARGE';
    if (!offsets.some(({ buffer, hasRanges }) => hasRanges === true && isTooLarge(buffer.name))) return rejections;
    this.#storesRanges = false;
    const text = 'offset.metadata.max.bytes is below 4096, so a restart will repeat the messages that finished early';
    cluster.logger.warn({ group: groupId }, text);
    const plain = offsets
      .filter(({ buffer }) => rejections.has(buffer.name))
      .map((entry) => (entry.hasRanges === true ? { ...entry, metadata: undefined } : entry));
    return await this.#commit(plain, this.#memberFor(plain, former));
  }

  async #commit(wanted: readonly Committed[], { memberId, epoch }: ConsumerGroupMetadata): Promise<Rejections> {
    const { cluster, groupId, instanceId, isTransacting } = this.#options;
    const topicIds = wanted.map(({ buffer }) => buffer.topicId);
    await this.#refreshMetadata(wanted);
    // Skip topics that were recreated: their old offsets do not apply to the new topic.
    const offsets = wanted.filter(({ buffer }, i) => {
      const current = cluster.metadata.image.topics.get(buffer.topic.name)?.topicId ?? buffer.topicId;
      return topicIds[i] === undefined || topicIds[i] === current;
    });
    const rejections = new Map<string, KafkaError>();
    if (offsets.length === 0) return rejections;
    const byTopic = Map.groupBy(offsets, ({ buffer }) => buffer.topic.name);
    const topics = Array.from(byTopic, ([name, of]) => {
      const partitions = of.map(({ buffer, offset, leaderEpoch = buffer.leaderEpochFor(offset), metadata }) => ({
        partitionIndex: buffer.partition,
        committedOffset: offset,
        committedLeaderEpoch: leaderEpoch,
        committedMetadata: metadata ?? buffer.commits.defaultMetadata ?? '',
      }));
      return { name, topicId: cluster.metadata.image.topics.get(name)?.topicId, partitions };
    });
    const request = { groupId, memberId, generationIdOrMemberEpoch: epoch, groupInstanceId: instanceId, topics };
    const options = { signal: this.#aborting.signal, onRetry: (failure: unknown) => (this.#lastFailure = failure) };
    const response = await cluster.request(routeTo.groupCoordinator(groupId), OffsetCommit, request, options);
    const byName = new Map(offsets.map((entry) => [entry.buffer.name, entry]));
    for (const { name, topicId, partitions } of response.topics) {
      const topic = name === '' ? cluster.metadata.image.nameOf(topicId) : name;
      for (const { partitionIndex, errorCode } of partitions) {
        const entry = byName.get(`${topic}-${partitionIndex}`);
        if (entry === undefined) continue;
        if (errorCode === ErrorCode.NONE) {
          const { commits, source } = entry.buffer;
          // A transaction that is still open may overwrite the offset, so `transform` commits its seeks itself.
          if (entry.source === source && !isTransacting()) commits.onPositionCommitted(entry.offset, entry.metadata);
          else commits.onCommitted(entry.offset, entry.metadata);
          this.#committedAt.set(entry.buffer, cluster.world.clock.monotonic());
        } else {
          cluster.logger.debug(
            { partition: entry.buffer.name, error: errorName(errorCode) },
            'the coordinator rejected an offset commit',
          );
          const text = `Cannot commit offset ${entry.offset} of ${entry.buffer.name} for group ${groupId}`;
          rejections.set(entry.buffer.name, brokerError(text, errorCode));
        }
      }
    }
    return rejections;
  }
}

/** False if the entry's own content can fail a request, or could hide an error by being replaced. */
function isPlain({ buffer, offset, leaderEpoch = -1, metadata = '' }: Committed): boolean {
  return metadata === '' && Number.isSafeInteger(offset) && isInt32(leaderEpoch) && isInt32(buffer.partition);
}

const isInt32 = (value: number): boolean => value === (value | 0);
