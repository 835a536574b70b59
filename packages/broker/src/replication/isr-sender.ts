/**
 * Sends ISR proposals to the controller, like Kafka's AlterPartitionManager. All queued proposals go into one
 * AlterPartition request, and only one request is in flight. A proposal is retried until it gets a definitive response
 * or its leader no longer waits for it. PartitionCore guarantees at most one pending proposal per partition (KIP-497).
 */
import type { Counter, Logger, Metrics, Millis, World } from '@tidelog/base';
import { LeaderRecoveryState } from '@tidelog/metadata';
import { BatchSender, type ControllerChannel } from '@tidelog/net';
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

interface IsrChange {
  readonly replica: Replica;
  readonly proposal: IsrProposal;
}

const retryBackoffMs: Millis = 50;
/** Keeps an AlterPartition request well below the default of socket.request.max.elements. */
const maxProposalsPerRequest = 5000;

export class IsrSender {
  readonly #deps: IsrSenderDeps;
  readonly #counters: Readonly<Record<'shrinks' | 'expands' | 'failed', Counter>>;
  readonly #sender: BatchSender<IsrChange>;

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
    this.#sender = new BatchSender({
      world: deps.world,
      maxItems: maxProposalsPerRequest,
      latestBy: ({ replica }) => replica,
      // A proposal is obsolete once it is not the pending one of the replica's current leader epoch.
      isObsolete: ({ replica, proposal }) => replica.core.leader?.inSync.pending !== proposal,
      retryBackoffMs,
      send: (batch) => this.#send(batch),
    });
  }

  send(replica: Replica, proposal: IsrProposal): void {
    this.#sender.add({ replica, proposal });
  }

  close(): void {
    this.#sender.close();
  }

  /** Returns the changes to retry. */
  #send(batch: readonly IsrChange[]): Promise<readonly IsrChange[]> {
    const { controller, nodeId, brokerEpoch } = this.#deps;
    const request = { brokerId: nodeId, brokerEpoch: brokerEpoch(), topics: topicsOf(batch) };
    return controller.send(AlterPartition, request).then(
      (response) => this.#onResponse(batch, response),
      (cause: unknown) => this.#onFailure(batch, ErrorCode.NETWORK_EXCEPTION, String(cause)),
    );
  }

  #onResponse(batch: readonly IsrChange[], response: ResponseOf<typeof AlterPartition>): readonly IsrChange[] {
    if (response.errorCode !== ErrorCode.NONE) return this.#onFailure(batch, response.errorCode);
    const results = new Map<string, (typeof response.topics)[number]['partitions'][number]>();
    for (const { topicId, partitions } of response.topics) {
      for (const partition of partitions) results.set(`${topicId}:${partition.partitionIndex}`, partition);
    }
    const retries: IsrChange[] = [];
    for (const change of batch) {
      const { replica, proposal } = change;
      const result = results.get(`${replica.topicId}:${replica.partition}`);
      const error = result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
      // NEW_LEADER_ELECTED means that the change has completed a reassignment.
      const isApplied = error === ErrorCode.NONE || error === ErrorCode.NEW_LEADER_ELECTED;
      if (!isApplied) this.#logRejection(replica, proposal, error);
      if (!definitiveErrors.has(error)) {
        retries.push(change);
        continue;
      }
      if (isApplied) this.#count(proposal);
      else this.#counters.failed.add();
      const { partitionEpoch = -1 } = result ?? {};
      replica.submit({ type: 'alterIsrCompleted', response: { proposal, error, partitionEpoch } });
    }
    return retries;
  }

  #onFailure(batch: readonly IsrChange[], error: number, reason = errorName(error)): readonly IsrChange[] {
    // A controller failover is part of every rolling restart.
    const level = error === ErrorCode.NOT_CONTROLLER || error === ErrorCode.NETWORK_EXCEPTION ? 'info' : 'warn';
    this.#deps.logger[level]({ reason, partitions: batch.length }, 'AlterPartition request failed; retrying');
    return batch;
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

function topicsOf(batch: readonly IsrChange[]): EncodeOf<(typeof AlterPartition)['request']>['topics'] {
  const byTopic = Map.groupBy(batch, ({ replica }) => replica.topicId);
  return Array.from(byTopic, ([topicId, changes]) => ({
    topicId,
    partitions: changes.map(({ replica, proposal }) => ({
      partitionIndex: replica.partition,
      leaderEpoch: proposal.leaderEpoch,
      newIsrWithEpochs: proposal.isr,
      leaderRecoveryState: proposal.recovering ? LeaderRecoveryState.RECOVERING : LeaderRecoveryState.RECOVERED,
      partitionEpoch: proposal.partitionEpoch,
    })),
  }));
}
