/**
 * Checks with the transaction coordinator before a leader appends a transaction's first batch to a partition (KIP-890).
 * For older clients, which add partitions themselves, it verifies that the partition was added. For newer clients, it
 * adds the partition. Without this check, a delayed batch could start a hanging transaction.
 */
import type { Settings } from '@tidelog/config';
import { sleep, transactionTopic, type Uuid, type World } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import type { PeerConnections } from '@tidelog/net';
import { AddPartitionsToTxn, ErrorCode, Metadata } from '@tidelog/protocol';
import { coordinatorOf } from '../coordinator-topics.ts';
import type { Admission, TransactionCoordinator } from './transaction-coordinator.ts';

export interface TransactionVerifierDeps {
  readonly world: World;
  readonly peers: PeerConnections;
  readonly image: () => MetadataImage;
  /** This broker's own transaction coordinator, which is called directly instead of over the network. */
  readonly here: { readonly nodeId: number; readonly coordinator: Pick<TransactionCoordinator, 'admit'> };
  readonly settings: Settings;
}

const retriable: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
]);

/** A partition, its topic and a long topic name are three elements. The rest is a margin for the transactional ID. */
const elementsPerPartition = 8;
/** A verification stays in memory even if its client disconnects, so those in flight are limited per coordinator. */
const maxInFlightBytes = 8 * 1024 * 1024;
/** The approximate memory of a verification, without its transactional ID, and of each of its partitions. */
const verificationBytes = 2048;
const partitionBytes = 64;

export class TransactionVerifier {
  readonly #deps: TransactionVerifierDeps;
  /** For each other broker, the IDs of the topics that are confirmed to be in its metadata. */
  readonly #knownTopicIds = new Map<number, Set<Uuid>>();
  readonly #inFlightBytes = new Map<number, number>();

  constructor(deps: TransactionVerifierDeps) {
    this.#deps = deps;
  }

  /** Adds or verifies the partitions. Resolves with NONE if they are in the transaction, and never rejects. */
  async admit(admission: Admission): Promise<ErrorCode> {
    const { world, settings } = this.#deps;
    const retryMs = settings.current['add.partitions.to.txn.retry.backoff.ms'];
    const retryMaxMs = settings.current['add.partitions.to.txn.retry.backoff.max.ms'];
    if (admission.verifyOnly && !settings.current['transaction.partition.verification.enable']) return ErrorCode.NONE;
    const { clock } = world;
    const until = clock.monotonic() + retryMaxMs;
    for (;;) {
      const error = await this.#send(admission);
      if (!retriable.has(error) || clock.monotonic() >= until) return error;
      await sleep(world, retryMs);
    }
  }

  async #send(admission: Admission): Promise<ErrorCode> {
    const { image, here, settings } = this.#deps;
    const nodeId = coordinatorOf(image(), transactionTopic, admission.transactionalId);
    if (nodeId === undefined) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    const inFlightBytes = this.#inFlightBytes.get(nodeId) ?? 0;
    if (inFlightBytes >= maxInFlightBytes) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    const max = Math.floor(settings.current['socket.request.max.elements'] / elementsPerPartition);
    const count = admission.topics.reduce((sum, { partitions }) => sum + partitions.length, 0);
    const bytes = verificationBytes + admission.transactionalId.length + count * partitionBytes;
    this.#inFlightBytes.set(nodeId, inFlightBytes + bytes);
    try {
      if (nodeId === here.nodeId) return await here.coordinator.admit(admission);
      return await (count > max ? this.#sendInParts(nodeId, admission, max) : this.#sendToPeer(nodeId, admission));
    } finally {
      this.#inFlightBytes.set(nodeId, (this.#inFlightBytes.get(nodeId) ?? 0) - bytes);
    }
  }

  /** A request above the element limit would close the connection that the verifications of all producers share. */
  async #sendInParts(nodeId: number, admission: Admission, max: number): Promise<ErrorCode> {
    const all = admission.topics.flatMap(({ name, partitions }) => partitions.map((index) => ({ name, index })));
    for (let at = 0; at < all.length; at += max) {
      const byName = Map.groupBy(all.slice(at, at + max), ({ name }) => name);
      const topics = Array.from(byName, ([name, same]) => ({ name, partitions: same.map(({ index }) => index) }));
      const error = await this.#sendToPeer(nodeId, { ...admission, topics });
      if (error !== ErrorCode.NONE) return error;
    }
    return ErrorCode.NONE;
  }

  async #sendToPeer(nodeId: number, { topics, ...producer }: Admission): Promise<ErrorCode> {
    const { peers, settings } = this.#deps;
    const transaction = {
      ...producer,
      topics: topics.map(({ name, partitions }) => ({ name, partitions: [...partitions] })),
    };
    try {
      const unconfirmed = this.#unconfirmedTopics(nodeId, topics);
      if (unconfirmed.length > 0 && !(await this.#knowsTopics(nodeId, unconfirmed)))
        return ErrorCode.COORDINATOR_NOT_AVAILABLE;
      const request = { transactions: [transaction] };
      const timeoutMs = settings.current['request.timeout.ms'];
      const response = await peers.to(nodeId, 'transactions').send(AddPartitionsToTxn, request, { timeoutMs });
      if (response.errorCode !== ErrorCode.NONE) return response.errorCode as ErrorCode;
      const results = response.resultsByTransaction[0]?.topicResults ?? [];
      const codes = results.flatMap(({ resultsByPartition }) =>
        resultsByPartition.map((one) => one.partitionErrorCode),
      );
      return (codes.find((code) => code !== ErrorCode.NONE) ?? ErrorCode.NONE) as ErrorCode;
    } catch {
      // The request or its response was lost, so return a retriable error.
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    }
  }

  #unconfirmedTopics(nodeId: number, topics: Admission['topics']): Uuid[] {
    const confirmed = this.#knownTopicIds.get(nodeId);
    const known = this.#deps.image().topics;
    return topics.flatMap(({ name }) => known.get(name)?.id ?? []).filter((id) => confirmed?.has(id) !== true);
  }

  /**
   * Returns true if the coordinator's metadata contains all of these topic IDs. The check is needed because
   * transactions identify topics only by name. If the coordinator still had a deleted topic of the same name, it would
   * add the partition, drop it on applying the deletion, and never write its marker.
   */
  async #knowsTopics(nodeId: number, topicIds: readonly Uuid[]): Promise<boolean> {
    const { image, peers, settings } = this.#deps;
    const timeoutMs = settings.current['request.timeout.ms'];
    const request = { topics: topicIds.map((topicId) => ({ topicId, name: null })), allowAutoTopicCreation: false };
    const { topics } = await peers.to(nodeId, 'transactions').send(Metadata, request, { timeoutMs });
    // Only UNKNOWN_TOPIC_ID counts as a failure. An authorization error proves that the coordinator knows the topic.
    if (topics.some(({ errorCode }) => errorCode === ErrorCode.UNKNOWN_TOPIC_ID)) return false;
    const knownTopicIds = this.#knownTopicIds.get(nodeId) ?? new Set();
    this.#knownTopicIds.set(nodeId, knownTopicIds);
    // Clear the cache so that the IDs of deleted topics do not accumulate.
    if (knownTopicIds.size > image().topics.size) knownTopicIds.clear();
    for (const topicId of topicIds) knownTopicIds.add(topicId);
    return true;
  }
}

/** Maps a verification error to the error code for the client's Produce or TxnOffsetCommit response. */
export function admissionError(error: ErrorCode, { knowsAbortable }: { readonly knowsAbortable: boolean }): ErrorCode {
  switch (error) {
    case ErrorCode.PRODUCER_FENCED:
      return ErrorCode.INVALID_PRODUCER_EPOCH;
    case ErrorCode.TRANSACTION_ABORTABLE:
      return knowsAbortable ? error : ErrorCode.INVALID_TXN_STATE;
    case ErrorCode.CONCURRENT_TRANSACTIONS:
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      // Every producer version treats NOT_ENOUGH_REPLICAS as retriable.
      return ErrorCode.NOT_ENOUGH_REPLICAS;
    default:
      return error;
  }
}
