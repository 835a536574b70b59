/**
 * Sends calls to the share coordinator of each share-partition, and retries them while that coordinator changes. Calls
 * for this broker's own coordinator skip the network. The others are batched per event loop iteration, into one request
 * per broker, operation and group.
 */
import {
  backoffMs,
  RateLimitedLog,
  shareStateTopic,
  sleep,
  type Backoff,
  type Logger,
  type Millis,
  type World,
} from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { BatchSender, type Batch, type PeerConnections } from '@tidelog/net';
import { ErrorCode, errorName, type Api } from '@tidelog/protocol';
import { coordinatorOf } from '../coordinator-topics.ts';
import { coordinatorKeyOf, type SharePartitionKey } from './core/share-partition-key.ts';
import {
  emptyResult,
  noEpoch,
  noOffset,
  shareStateApis,
  type ShareStateCall,
  type ShareStateResult,
} from './core/share-state-calls.ts';
import type { ShareCoordinator } from './share-coordinator.ts';
import type {
  ShareStatePersister,
  ShareStateRead,
  ShareStateReader,
  ShareStateWrite,
} from './share-state-persister.ts';

export interface ShareStateClientDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly peers: PeerConnections;
  readonly image: () => MetadataImage;
  readonly here: { readonly nodeId: number; readonly coordinator: Pick<ShareCoordinator, 'call'> };
  /** Requests the creation of `__share_group_state` and waits briefly for it. */
  readonly createStateTopic: () => Promise<unknown>;
  /** share.coordinator.write.timeout.ms */
  readonly writeTimeoutMs: Millis;
}

interface QueuedCall {
  readonly nodeId: number;
  readonly call: ShareStateCall;
  readonly resolve: (result: ShareStateResult) => void;
}

/** The fields that the responses of all five APIs have in common, and those that some have. */
interface StateResponse {
  readonly results: readonly {
    readonly partitions: readonly (Partial<ShareStateResult> & { readonly errorCode: ErrorCode })[];
  }[];
}

const retriable: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
]);

const unavailable = emptyResult(ErrorCode.COORDINATOR_NOT_AVAILABLE);
const callsPerIteration = 250;
/** Keeps a request well below socket.request.max.elements, at which the coordinator closes the connection. */
const elementsPerRequest = 2000;
/** The maximum of group.share.partition.max.record.locks, so that acknowledgements alone never split a write. */
const batchesPerWrite = 10_000;
/** The backoff grows slowly, so that a call succeeds soon after a new coordinator has loaded. */
const backoff: Backoff = { baseMs: 5, maxMs: 200, factor: 1.25 };
/** The time to keep retrying, as a multiple of the write timeout. */
const retryTimeouts = 2;
/** The time that a response may take in addition to the write timeout. */
const responseMarginMs: Millis = 1000;
/** Further calls fail immediately, which bounds the memory while a coordinator is unavailable. */
const maxPendingCalls = 100_000;

export class ShareStateClient implements ShareStatePersister {
  readonly #deps: ShareStateClientDeps;
  readonly #log: RateLimitedLog;
  /** Has one lane for each broker, operation and group. */
  readonly #sender: BatchSender<QueuedCall, string>;
  #pending = 0;
  #closed = false;

  constructor(deps: ShareStateClientDeps) {
    this.#deps = deps;
    this.#log = new RateLimitedLog(deps.world, deps.logger);
    this.#sender = new BatchSender({
      world: deps.world,
      pipelined: true,
      maxItems: elementsPerRequest,
      weightOf: ({ call }) => 1 + (call.stateBatches?.length ?? 0),
      send: (batch) => this.#send(batch),
    });
  }

  /** A new leader needs two calls, because only the first response reveals the leader epoch of the state. */
  async read(key: SharePartitionKey, { leaderEpoch, endOffsetOf }: ShareStateReader): Promise<ShareStateRead> {
    const read = { operation: 'read', key, leaderEpoch } as const;
    let result = await this.call({ ...read, expectedLeaderEpoch: leaderEpoch });
    while (result.error === ErrorCode.UNKNOWN_LEADER_EPOCH) {
      const epochEndOffset = endOffsetOf(result.leaderEpoch);
      if (epochEndOffset === undefined) return emptyResult(ErrorCode.FENCED_LEADER_EPOCH);
      result = await this.call({ ...read, expectedLeaderEpoch: result.leaderEpoch, epochEndOffset });
    }
    return result;
  }

  /** Sends a large write in parts. After an error, as after a timeout, any of its ranges may have been persisted. */
  async write(key: SharePartitionKey, write: ShareStateWrite): Promise<ErrorCode> {
    for (let end = batchesPerWrite; ; end += batchesPerWrite) {
      const stateBatches = write.stateBatches.slice(end - batchesPerWrite, end);
      const { error } = await this.call({ ...write, stateBatches, operation: 'write', key });
      if (error !== ErrorCode.NONE || end >= write.stateBatches.length) return error;
    }
  }

  /** Never rejects. Resolves with COORDINATOR_NOT_AVAILABLE if the call still fails after `retryMs`. */
  async call(call: ShareStateCall, retryMs = retryTimeouts * this.#deps.writeTimeoutMs): Promise<ShareStateResult> {
    if (this.#pending >= maxPendingCalls) return unavailable;
    const { world } = this.#deps;
    const deadline = world.clock.monotonic() + retryMs;
    this.#pending++;
    let result = await this.#route(call);
    for (let failures = 1; this.#isRetriable(call, result); failures++) {
      if (this.#closed || world.clock.monotonic() >= deadline) {
        this.#logUnavailable(call, result.error);
        result = unavailable;
        break;
      }
      await sleep(world, backoffMs(failures, backoff));
      result = await this.#route(call);
    }
    this.#pending--;
    return result;
  }

  /** Makes many calls without blocking the event loop, and returns their results in order. */
  async callAll(calls: readonly ShareStateCall[], retryMs?: Millis): Promise<ShareStateResult[]> {
    const results: Promise<ShareStateResult>[] = [];
    for (const call of calls) {
      results.push(this.call(call, retryMs));
      if (results.length % callsPerIteration === 0) await sleep(this.#deps.world, 0);
    }
    return await Promise.all(results);
  }

  /** Fails the pending calls when they are next sent or retried. */
  close(): void {
    this.#closed = true;
  }

  #isRetriable({ key }: ShareStateCall, { error }: ShareStateResult): boolean {
    if (error !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return retriable.has(error);
    // Retry if this broker knows the partition, because the coordinator's metadata may lag behind this broker's.
    return this.#deps.image().topics.getById(key.topicId)?.partitions.has(key.partition) === true;
  }

  #logUnavailable({ operation, key }: ShareStateCall, error: ErrorCode): void {
    if (this.#closed) return;
    const fields = { operation, group: key.groupId, error: errorName(error) };
    const message = `the share coordinator is not available. Check the replicas of ${shareStateTopic}`;
    this.#log.write('warn', 'unavailable', fields, message);
  }

  #route(call: ShareStateCall): Promise<ShareStateResult> | ShareStateResult {
    const { image, here, createStateTopic } = this.#deps;
    const { operation, key } = call;
    if (this.#closed) return unavailable;
    if (image().topics.get(shareStateTopic) === undefined) {
      return operation === 'summary' ? emptyResult() : createStateTopic().then(() => unavailable);
    }
    const nodeId = coordinatorOf(image(), shareStateTopic, coordinatorKeyOf(key));
    if (nodeId === undefined) return unavailable;
    if (nodeId === here.nodeId) return here.coordinator.call(call);
    const lane = `${nodeId} ${operation} ${key.groupId}`;
    return new Promise((resolve) => this.#sender.add({ nodeId, call, resolve }, lane));
  }

  async #send(batch: Batch<QueuedCall>): Promise<void> {
    const byTopic = Map.groupBy(batch, ({ call }) => call.key.topicId);
    const topics = Array.from(byTopic, ([topicId, calls]) => ({
      topicId,
      partitions: calls.map(({ call }) => partitionOf(call)),
    }));
    // A failed request is retried like any other call to an unavailable coordinator.
    const response = this.#closed ? undefined : await this.#request(batch[0], topics).catch(() => undefined);
    // A partition can appear more than once, so results are matched by position.
    for (const [topicIndex, calls] of [...byTopic.values()].entries()) {
      for (const [index, { resolve }] of calls.entries()) {
        const result = response?.results[topicIndex]?.partitions[index];
        resolve(result === undefined ? unavailable : { ...emptyResult(result.errorCode), ...result });
      }
    }
  }

  async #request({ nodeId, call }: QueuedCall, topics: readonly object[]): Promise<StateResponse> {
    const { peers, writeTimeoutMs } = this.#deps;
    const api: Api = shareStateApis[call.operation];
    const request = { groupId: call.key.groupId, topics };
    const options = { timeoutMs: writeTimeoutMs + responseMarginMs };
    return (await peers.to(nodeId, 'share-state').send(api, request, options)) as StateResponse;
  }
}

/** Builds the partition entry of a request. The encoder ignores fields that are not in the API's schema. */
function partitionOf(call: ShareStateCall): object {
  const { key, stateEpoch = noEpoch, leaderEpoch = noEpoch, startOffset = noOffset, stateBatches = [] } = call;
  return { ...call, partition: key.partition, stateEpoch, leaderEpoch, startOffset, stateBatches };
}
