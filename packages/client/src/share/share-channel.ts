/** Runs the `ShareSession` with one broker on a dedicated connection, and performs its effects. */
import { TransferSize, type Millis, type Uuid } from '@tidelog/base';
import { ShareAcknowledge, ShareFetch } from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { downloadMs, recordBytesOf } from '../consumer/fetcher.ts';
import { KafkaError } from '../kafka-error.ts';
import { unresponsiveAfterMs } from '../problem-list.ts';
import type { Acknowledgements, AcknowledgeType } from './core/acknowledgements.ts';
import type { FetchQuota } from './core/fetch-quotas.ts';
import type { RecordLock } from './core/partition-locks.ts';
import { ShareSession, type SessionEffect, type ShareRequest, type ShareResponse } from './core/share-session.ts';

/** The settings and callbacks that all channels of a member share. */
export interface ShareChannelHost {
  readonly cluster: Cluster;
  readonly groupId: string;
  readonly memberId: string;
  readonly autoRenew: boolean;
  readonly maxFetchWaitMs: Millis;
  readonly onRecords: (locks: readonly RecordLock[], channel: ShareChannel) => void;
  readonly onFetchFailed: (error: KafkaError) => void;
  readonly onAcknowledgeFailed: (error: KafkaError) => void;
  /** Called when the channel may have a request to send. */
  readonly wake: () => void;
}

/** The ShareAcquireMode in which the leader acquires no more than MaxRecords (KIP-1206). */
const recordLimitMode = 1;
const maxFetchBytes = 4 * 1024 * 1024;

const ignore = (): void => undefined;

export class ShareChannel {
  readonly session: ShareSession;
  readonly #host: ShareChannelHost;
  readonly #nodeId: number;
  readonly #purpose: string;
  readonly #responseSize: TransferSize;
  /** One promise per set of acknowledgements, instead of one per record. */
  readonly #outcomes = new Map<Acknowledgements, PromiseWithResolvers<void>>();
  /** When the oldest request since the last successful response was sent, and the latest error. */
  #stall: { readonly since: Millis; readonly error?: KafkaError } | undefined;

  constructor(host: ShareChannelHost, nodeId: number) {
    this.#host = host;
    this.#nodeId = nodeId;
    this.#purpose = `share ${host.memberId} ${nodeId}`;
    this.#responseSize = new TransferSize(downloadMs + host.maxFetchWaitMs);
    const { world, backoff } = host.cluster;
    this.session = new ShareSession({ nodeId, autoRenew: host.autoRenew, random: world.random, backoff });
  }

  /** Returns true if the record is still locked. Detects expiry even if a blocked event loop has delayed the timer. */
  holds(lock: RecordLock): boolean {
    const now = this.#host.cluster.world.clock.monotonic();
    if (lock.state === 'held' && now >= lock.expiresAt) this.update((out) => this.session.checkLocks(now, out));
    return lock.state === 'held';
  }

  /** Resolves when the leader confirms the acknowledgement. Ignoring the promise causes no unhandled rejection. */
  acknowledge(lock: RecordLock, type: AcknowledgeType): Promise<void> {
    this.holds(lock);
    const result = this.session.acknowledge(lock, type);
    if (result instanceof KafkaError) {
      if (result.code !== 'CLOSED') this.#host.onAcknowledgeFailed(result);
      const failed = Promise.reject(result);
      failed.catch(ignore);
      return failed;
    }
    let outcome = this.#outcomes.get(result);
    if (outcome === undefined) {
      this.#outcomes.set(result, (outcome = Promise.withResolvers()));
      outcome.promise.catch(ignore);
      this.#host.wake();
    }
    return outcome.promise;
  }

  /** Returns a record whose handler is still running. The handler loses the lock with the given error. */
  revoke(lock: RecordLock, error: KafkaError): void {
    if (!this.holds(lock)) return;
    void this.acknowledge(lock, 'return');
    lock.state = error;
    lock.onLost?.(error);
  }

  /** Describes the failure if the member needs this broker and has had no successful response for a while. */
  problem(now: Millis): string | undefined {
    const { since = now, error } = this.#stall ?? {};
    if (now - since <= unresponsiveAfterMs + this.#host.maxFetchWaitMs) return undefined;
    const seconds = Math.round((now - since) / 1000);
    return `Cannot fetch from broker ${this.#nodeId} for ${seconds} s: ${error?.message ?? 'no response'}`;
  }

  /** Sends the session's next request, if it has one. */
  sendNext(quota: FetchQuota | undefined): void {
    const { session } = this;
    const request = session.nextRequest(quota);
    const { clock } = this.#host.cluster.world;
    if (!session.isOpen && session.candidate(clock.monotonic()) === undefined) this.#stall = undefined;
    if (request === undefined) return;
    this.#stall ??= { since: clock.monotonic() };
    const complete = (change: (out: SessionEffect[]) => void): void => {
      const error = this.update(change).find((effect) => effect.kind === 'report')?.error;
      this.#stall = error && { since: this.#stall?.since ?? clock.monotonic(), error };
      this.#host.wake();
    };
    this.#send(request).then(
      (response) => complete((out) => session.onResponse(request, response, clock.monotonic(), out)),
      (cause: unknown) => {
        const error = cause instanceof KafkaError ? cause : new KafkaError('PROTOCOL_ERROR', String(cause), { cause });
        complete((out) => session.onFailure(request, error, clock.monotonic(), out));
      },
    );
  }

  /** Applies a change to the session and performs the resulting effects, which it also returns. */
  update(change: (out: SessionEffect[]) => void): readonly SessionEffect[] {
    const out: SessionEffect[] = [];
    change(out);
    for (const effect of out) this.#perform(effect);
    return out;
  }

  #send({ epoch, fetch, partitions, fetched, forgotten }: ShareRequest): Promise<ShareResponse> {
    const { cluster, groupId, memberId, maxFetchWaitMs } = this.#host;
    const target = routeTo.broker(this.#nodeId);
    const options = {
      purpose: this.#purpose,
      requestTimeoutMs: cluster.requestTimeoutMs + maxFetchWaitMs,
      waitMs: fetch?.mayWait === true ? maxFetchWaitMs : 0,
      routedPartitions: () => [...partitions.keys(), ...fetched].map(({ id }) => id),
    };
    const topics = byTopicId(
      Array.from(partitions, ([{ id }, sent]) => {
        return [id.topicId, { partitionIndex: id.partition, acknowledgementBatches: sent?.toBatches() ?? [] }];
      }),
    );
    const common = { groupId, memberId, shareSessionEpoch: epoch, topics };
    if (fetch === undefined) {
      const isRenewAck = [...partitions.values()].some((sent) => sent?.hasRenewals === true);
      return cluster.requestOnce(target, ShareAcknowledge, { ...common, isRenewAck }, options);
    }
    const request = {
      ...common,
      maxWaitMs: fetch.mayWait ? maxFetchWaitMs : 0,
      minBytes: 1,
      maxBytes: Math.min(maxFetchBytes, this.#responseSize.bytes),
      maxRecords: fetch.maxRecords,
      batchSize: fetch.maxRecords,
      shareAcquireMode: recordLimitMode,
      forgottenTopicsData: byTopicId(forgotten.map(({ topicId, partition }) => [topicId, partition])),
    };
    const sentAt = cluster.world.clock.monotonic();
    return cluster.requestOnce(target, ShareFetch, request, options).then((response) => {
      this.#responseSize.record(recordBytesOf(response), cluster.world.clock.monotonic() - sentAt);
      return response;
    });
  }

  #perform(effect: SessionEffect): void {
    switch (effect.kind) {
      case 'deliver':
        return this.#host.onRecords(effect.locks, this);
      case 'lose':
        for (const { state, onLost } of effect.locks) if (state instanceof KafkaError) onLost?.(state);
        return;
      case 'settle': {
        const outcome = this.#outcomes.get(effect.acknowledgements);
        this.#outcomes.delete(effect.acknowledgements);
        if (effect.error === undefined) return outcome?.resolve();
        outcome?.reject(effect.error);
        return this.#host.onAcknowledgeFailed(effect.error);
      }
      case 'report':
        return this.#host.onFetchFailed(effect.error);
      case 'disconnect':
        return this.#host.cluster.closeConnections(this.#purpose);
    }
  }
}

function byTopicId<T>(entries: readonly (readonly [Uuid, T])[]): { topicId: Uuid; partitions: T[] }[] {
  const topics = Map.groupBy(entries, ([topicId]) => topicId);
  return Array.from(topics, ([topicId, ofTopic]) => ({ topicId, partitions: ofTopic.map(([, entry]) => entry) }));
}
