/**
 * Sends calls to the share coordinator of each share-partition, and retries them while that coordinator changes. Calls
 * for this broker's own coordinator skip the network. The others are batched per event loop iteration, into one request
 * per broker, operation and group.
 */
import { RateLimitedLog, type Logger, type Millis, type World } from '@tidelog/core';
import type { MetadataImage } from '@tidelog/metadata';
import type { PeerConnection, PeerConnections } from '@tidelog/net';
import { ErrorCode, errorName, type Api } from '@tidelog/protocol';
import { coordinatorOf, shareStateTopic } from '../coordinator-topics.ts';
import { coordinatorKeyOf, type SharePartitionKey } from './core/share-partition-key.ts';
import {
  emptyResult,
  shareStateApis,
  type ShareStateCall,
  type ShareStateOperation,
  type ShareStateResult,
} from './core/share-state-calls.ts';
import type { ShareCoordinator } from './share-coordinator.ts';
import type { ShareStatePersister, ShareStateRead, ShareStateWrite } from './share-state-persister.ts';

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
  readonly call: ShareStateCall;
  readonly resolve: (result: ShareStateResult) => void;
}

interface Batch {
  readonly nodeId: number;
  readonly operation: ShareStateOperation;
  readonly groupId: string;
  readonly calls: QueuedCall[];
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
const minBackoffMs: Millis = 5;
const maxBackoffMs: Millis = 200;
/** The backoff grows slowly, so that a call succeeds soon after a new coordinator has loaded. */
const backoffGrowth = 1.25;
/** The time to keep retrying, as a multiple of the write timeout. */
const retryTimeouts = 2;
/** The time that a response may take in addition to the write timeout. */
const responseMarginMs: Millis = 1000;
/** Further calls fail immediately, which bounds the memory while a coordinator is unavailable. */
const maxPendingCalls = 100_000;

export class ShareStateClient implements ShareStatePersister {
  readonly #deps: ShareStateClientDeps;
  readonly #log: RateLimitedLog;
  readonly #connections = new Map<number, PeerConnection>();
  readonly #batches = new Map<string, Batch>();
  #pending = 0;
  #closed = false;

  constructor(deps: ShareStateClientDeps) {
    this.#deps = deps;
    this.#log = new RateLimitedLog(deps.world, deps.logger);
  }

  read(key: SharePartitionKey, leaderEpoch: number): Promise<ShareStateRead> {
    return this.call({ operation: 'read', key, leaderEpoch });
  }

  async write(key: SharePartitionKey, write: ShareStateWrite): Promise<ErrorCode> {
    return (await this.call({ ...write, operation: 'write', key })).error;
  }

  /** Never rejects. Resolves with COORDINATOR_NOT_AVAILABLE if the call still fails after `retryMs`. */
  async call(call: ShareStateCall, retryMs = retryTimeouts * this.#deps.writeTimeoutMs): Promise<ShareStateResult> {
    if (this.#pending >= maxPendingCalls) return unavailable;
    const { clock, timers } = this.#deps.world;
    const deadline = clock.monotonic() + retryMs;
    this.#pending++;
    let result = await this.#route(call);
    for (let backoffMs = minBackoffMs; this.#isRetriable(call, result); backoffMs *= backoffGrowth) {
      if (this.#closed || clock.monotonic() >= deadline) {
        this.#logUnavailable(call, result.error);
        result = unavailable;
        break;
      }
      await new Promise<void>((resolve) => void timers.after(Math.min(backoffMs, maxBackoffMs), resolve));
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
      if (results.length % callsPerIteration !== 0) continue;
      await new Promise<void>((resolve) => void this.#deps.world.timers.after(0, resolve));
    }
    return await Promise.all(results);
  }

  /** Closes the connection to a fenced broker, so that the calls in flight to it are retried with its successor. */
  onBrokerChanged(brokerId: number): void {
    const isFenced = this.#deps.image().cluster.broker(brokerId)?.fenced ?? true;
    if (isFenced) this.#connections.get(brokerId)?.close();
  }

  close(): void {
    this.#closed = true;
    for (const connection of this.#connections.values()) connection.close();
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
    const { world, image, here, createStateTopic } = this.#deps;
    const { operation, key } = call;
    if (this.#closed) return unavailable;
    if (image().topics.get(shareStateTopic) === undefined) {
      return operation === 'summary' ? emptyResult() : createStateTopic().then(() => unavailable);
    }
    const nodeId = coordinatorOf(image(), shareStateTopic, coordinatorKeyOf(key));
    if (nodeId === undefined) return unavailable;
    if (nodeId === here.nodeId) return here.coordinator.call(call);
    if (this.#batches.size === 0) world.timers.endOfTurn(() => this.#flush());
    const name = `${nodeId} ${operation} ${key.groupId}`;
    const batch = this.#batches.get(name) ?? { nodeId, operation, groupId: key.groupId, calls: [] };
    this.#batches.set(name, batch);
    return new Promise((resolve) => batch.calls.push({ call, resolve }));
  }

  #flush(): void {
    for (const batch of this.#batches.values()) void this.#send(batch);
    this.#batches.clear();
  }

  async #send(batch: Batch): Promise<void> {
    const byTopic = Map.groupBy(batch.calls, ({ call }) => call.key.topicId);
    const topics = Array.from(byTopic, ([topicId, calls]) => ({
      topicId,
      partitions: calls.map(({ call }) => partitionOf(call)),
    }));
    // A failed request is retried like any other call to an unavailable coordinator.
    const response = this.#closed ? undefined : await this.#request(batch, topics).catch(() => undefined);
    // A partition can appear more than once, so results are matched by position.
    for (const [topicIndex, calls] of [...byTopic.values()].entries()) {
      for (const [index, { resolve }] of calls.entries()) {
        const result = response?.results[topicIndex]?.partitions[index];
        resolve(result === undefined ? unavailable : { ...emptyResult(result.errorCode), ...result });
      }
    }
  }

  async #request({ nodeId, operation, groupId }: Batch, topics: readonly object[]): Promise<StateResponse> {
    const { peers, writeTimeoutMs } = this.#deps;
    const connection = this.#connections.get(nodeId) ?? peers.open(nodeId, 'share-state');
    this.#connections.set(nodeId, connection);
    const api: Api = shareStateApis[operation];
    const options = { timeoutMs: writeTimeoutMs + responseMarginMs };
    return (await connection.send(api, { groupId, topics }, options)) as StateResponse;
  }
}

/** Builds the partition entry of a request. The encoder ignores fields that are not in the API's schema. */
function partitionOf(call: ShareStateCall): object {
  const { key, stateEpoch = -1, leaderEpoch = -1, startOffset = -1, stateBatches = [] } = call;
  return { partition: key.partition, stateEpoch, leaderEpoch, startOffset, stateBatches };
}
