/**
 * Sends ISR proposals to the controller, like Kafka's AlterPartitionManager. All queued proposals go into one
 * AlterPartition request, and only one request is in flight. A proposal is retried until it gets a definitive response
 * or its leader no longer waits for it. PartitionCore guarantees at most one pending proposal per partition (KIP-497).
 */
import type { Counter, Logger, Metrics, Millis, World } from '@tidelog/core';
import type { ControllerChannel } from '@tidelog/net';
import { AlterPartition, ErrorCode, errorName, type EncodeOf, type ResponseOf } from '@tidelog/protocol';
import type { IsrProposal } from './core/partition-events.ts';
import type { Replica } from './replica.ts';

export interface IsrSenderDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly controller: ControllerChannel;
  readonly nodeId: number;
  readonly brokerEpoch: () => number;
}

const retryBackoffMs: Millis = 50;
/** Keeps an AlterPartition request well below the default of socket.request.max.elements. */
const maxProposalsPerRequest = 5000;

export class IsrSender {
  readonly #deps: IsrSenderDeps;
  readonly #counters: Readonly<Record<'shrinks' | 'expands' | 'failed', Counter>>;
  #waiting = new Map<Replica, IsrProposal>();
  #inFlight = false;
  #scheduled = false;
  #closed = false;

  constructor(deps: IsrSenderDeps) {
    this.#deps = deps;
    const counter = (name: string, help: string): Counter => {
      return deps.metrics.counter({ name: `kafka_server_replicamanager_${name}_total`, help });
    };
    this.#counters = {
      shrinks: counter('isrshrinks', 'ISR changes that removed a replica.'),
      expands: counter('isrexpands', 'ISR changes that added a replica.'),
      failed: counter('failedisrupdates', 'ISR changes that the controller rejected.'),
    };
  }

  send(replica: Replica, proposal: IsrProposal): void {
    this.#waiting.set(replica, proposal);
    if (this.#scheduled) return;
    this.#scheduled = true;
    this.#deps.world.timers.endOfTurn(() => {
      this.#scheduled = false;
      this.#next();
    });
  }

  close(): void {
    this.#closed = true;
    this.#waiting.clear();
  }

  #next(): void {
    if (this.#inFlight || this.#closed) return;
    const batch = new Map<Replica, IsrProposal>();
    for (const [replica, proposal] of this.#waiting) {
      if (batch.size === maxProposalsPerRequest) break;
      this.#waiting.delete(replica);
      if (isCurrent(replica, proposal)) batch.set(replica, proposal);
    }
    if (batch.size === 0) return;
    this.#inFlight = true;
    const { controller, nodeId, brokerEpoch } = this.#deps;
    const request = { brokerId: nodeId, brokerEpoch: brokerEpoch(), topics: topicsOf(batch) };
    controller.send(AlterPartition, request).then(
      (response) => this.#onResponse(batch, response),
      (cause: unknown) => this.#onFailure(batch, String(cause)),
    );
  }

  #onResponse(batch: ReadonlyMap<Replica, IsrProposal>, response: ResponseOf<typeof AlterPartition>): void {
    if (response.errorCode !== ErrorCode.NONE) return this.#onFailure(batch, errorName(response.errorCode));
    this.#inFlight = false;
    const results = new Map<string, (typeof response.topics)[number]['partitions'][number]>();
    for (const { topicId, partitions } of response.topics) {
      for (const partition of partitions) results.set(`${topicId}:${partition.partitionIndex}`, partition);
    }
    let retry = false;
    for (const [replica, proposal] of batch) {
      const result = results.get(`${replica.topicId}:${replica.partition}`);
      const error = result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
      if (error !== ErrorCode.NONE) this.#logRejection(replica, proposal, error);
      if (!definitiveErrors.has(error)) {
        if (!this.#waiting.has(replica)) this.#waiting.set(replica, proposal);
        retry = true;
        continue;
      }
      if (error === ErrorCode.NONE) this.#count(proposal);
      else this.#counters.failed.add();
      const { partitionEpoch = -1 } = result ?? {};
      replica.submit({ type: 'alterIsrCompleted', response: { proposal, error, partitionEpoch } });
    }
    if (retry) this.#retryLater();
    else this.#next();
  }

  #onFailure(batch: ReadonlyMap<Replica, IsrProposal>, reason: string): void {
    this.#inFlight = false;
    if (this.#closed) return;
    this.#deps.logger.warn({ reason, partitions: batch.size }, 'AlterPartition request failed; retrying');
    for (const [replica, proposal] of batch) if (!this.#waiting.has(replica)) this.#waiting.set(replica, proposal);
    this.#retryLater();
  }

  #retryLater(): void {
    this.#deps.world.timers.after(retryBackoffMs, () => this.#next());
  }

  #count({ isr, before }: IsrProposal): void {
    if (isr.length < before.length) this.#counters.shrinks.add();
    else if (isr.length > before.length) this.#counters.expands.add();
  }

  #logRejection(replica: Replica, proposal: IsrProposal, error: number): void {
    const { topic, partition } = replica;
    const isr = proposal.isr.map((member) => member.brokerId);
    this.#deps.logger.info({ topic, partition, isr, error: errorName(error) }, 'the controller rejected an ISR change');
  }
}

/** Returns true if the proposal is still the pending one of the replica's current leader epoch. */
function isCurrent(replica: Replica, proposal: IsrProposal): boolean {
  return replica.core.leader?.inSync.pending === proposal;
}

/** Error codes that settle a proposal. After any other error, the proposal is retried with a backoff. */
const definitiveErrors: ReadonlySet<number> = new Set([
  ErrorCode.NONE,
  ErrorCode.INELIGIBLE_REPLICA,
  ErrorCode.OPERATION_NOT_ATTEMPTED,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.INVALID_UPDATE_VERSION,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.NEW_LEADER_ELECTED,
]);

function topicsOf(batch: ReadonlyMap<Replica, IsrProposal>): EncodeOf<(typeof AlterPartition)['request']>['topics'] {
  const topics = new Map<
    string,
    EncodeOf<(typeof AlterPartition)['request']>['topics'][number]['partitions'][number][]
  >();
  for (const [replica, proposal] of batch) {
    const partitions = topics.get(replica.topicId) ?? [];
    if (partitions.length === 0) topics.set(replica.topicId, partitions);
    partitions.push({
      partitionIndex: replica.partition,
      leaderEpoch: proposal.leaderEpoch,
      newIsrWithEpochs: proposal.isr,
      leaderRecoveryState: proposal.recovering ? 1 : 0,
      partitionEpoch: proposal.partitionEpoch,
    });
  }
  return [...topics].map(([topicId, partitions]) => ({ topicId, partitions }));
}
