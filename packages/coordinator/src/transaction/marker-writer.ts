/**
 * Writes the transaction markers of prepared transactions, like Kafka's `TransactionMarkerChannelManager`. Markers for
 * local partitions are appended directly. Each other broker gets one WriteTxnMarkers request at a time, with the
 * markers queued for it. A marker is retried until it is written, its topic is deleted or another coordinator takes
 * over.
 */
import type { Logger, Millis, Timers, TopicPartition, World } from '@tidelog/core';
import type { MetadataImage } from '@tidelog/metadata';
import type { PeerConnection, PeerConnections } from '@tidelog/net';
import {
  ApiVersions,
  ErrorCode,
  errorName,
  WriteTxnMarkers,
  type RequestInputOf,
  type ResponseOf,
} from '@tidelog/protocol';
import type { PreparedTransaction } from './core/transaction-inputs.ts';
import type { PartitionMarkers, TransactionMarker } from './partition-markers.ts';

export interface MarkerWriterDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly peers: PeerConnections;
  readonly image: () => MetadataImage;
  readonly here: { readonly nodeId: number; readonly markers: Pick<PartitionMarkers, 'write'> };
  /** request.timeout.ms */
  readonly timeoutMs: Millis;
}

export interface MarkerJob extends PreparedTransaction {
  /** The leader epoch of the __transaction_state partition. Partition leaders use it to fence older coordinators. */
  readonly coordinatorEpoch: number;
  readonly isCancelled: () => boolean;
  readonly onWritten: () => void;
}

interface Marker extends TopicPartition {
  readonly job: MarkerJob;
  /** The number of the job's markers that are not written yet. All of its markers share this object. */
  readonly left: { count: number };
}

interface Outbox {
  readonly connection: PeerConnection;
  waiting: Marker[];
  isSending: boolean;
  /** The markers of the request that is waiting for a response. */
  inFlight: readonly Marker[];
}

type Request = RequestInputOf<typeof WriteTxnMarkers>;

const retryMs: Millis = 20;
/** The maximum number of markers in one WriteTxnMarkers request, which bounds its size. */
const markersPerRequest = 2000;

export class MarkerWriter {
  readonly #deps: MarkerWriterDeps;
  readonly #outboxes = new Map<number, Outbox>();
  #decided: MarkerJob[] = [];
  #isClosed = false;

  constructor(deps: MarkerWriterDeps) {
    this.#deps = deps;
  }

  write(job: MarkerJob): void {
    this.#decided.push(job);
    if (this.#decided.length === 1) void this.#writeAfterResponses();
  }

  /**
   * Reroutes markers when a broker is fenced or restarts. A crashed host does not reset its connections, so the markers
   * sent to it would otherwise wait for `request.timeout.ms`.
   *
   * Before transaction version 2 (KIP-890), in-flight markers cannot be rerouted safely, because the original could
   * still arrive and end the producer's next transaction. For those markers, the writer instead sends an ApiVersions
   * request on the connection, which makes a restarted host reset it.
   */
  onBrokerChanged(brokerId: number): void {
    const outbox = this.#outboxes.get(brokerId);
    if (outbox === undefined) return;
    const { image, timeoutMs } = this.#deps;
    const { connection, inFlight, waiting } = outbox;
    const isFenced = image().cluster.broker(brokerId)?.fenced ?? true;
    if (isFenced) this.#routeLater(waiting.splice(0));
    if (isFenced && inFlight.every(({ job }) => job.ending.clientVersion >= 2)) connection.close();
    else if (inFlight.length > 0) connection.send(ApiVersions, {}, { version: 0, timeoutMs }).catch(() => undefined);
  }

  close(): void {
    this.#isClosed = true;
    for (const { connection } of this.#outboxes.values()) connection.close();
  }

  /**
   * Sends the markers of the queued transactions. It first yields twice to the callbacks at the end of the event loop
   * iteration, so that the EndTxn responses are sent before the markers.
   */
  async #writeAfterResponses(): Promise<void> {
    const { timers } = this.#deps.world;
    await endOfTurn(timers);
    await endOfTurn(timers);
    const jobs = this.#decided;
    this.#decided = [];
    for (const job of jobs) {
      const markers: Marker[] = [];
      const left = { count: 0 };
      for (const [topic, partitions] of job.partitions) {
        for (const partition of partitions) markers.push({ job, topic, partition, left });
      }
      left.count = markers.length;
      this.#route(job, markers);
    }
  }

  #route(job: MarkerJob, markers: readonly Marker[]): void {
    if (this.#isClosed || job.isCancelled()) return;
    const { image, here } = this.#deps;
    const { topics } = image();
    const ledHere: Marker[] = [];
    for (const marker of markers) {
      const leader = topics.get(marker.topic)?.partitions.get(marker.partition)?.leader;
      // A deleted topic needs no marker.
      if (leader === undefined) this.#written(marker);
      else if (leader === here.nodeId) ledHere.push(marker);
      else if (leader < 0) this.#routeLater([marker]);
      else this.#post(leader, marker);
    }
    if (ledHere.length > 0) this.#writeHere(job, ledHere);
  }

  #routeLater(markers: readonly Marker[]): void {
    if (markers.length === 0) return;
    this.#deps.world.timers.after(retryMs, () => {
      for (const [job, of] of Map.groupBy(markers, (marker) => marker.job)) this.#route(job, of);
    });
  }

  #writeHere(job: MarkerJob, markers: readonly Marker[]): void {
    const results = this.#deps.here.markers.write(markerOf(job), markers);
    for (const [index, marker] of markers.entries()) {
      void results[index]?.then((error) => !this.#handleResult(marker, error) && this.#routeLater([marker]));
    }
  }

  #post(leader: number, marker: Marker): void {
    let outbox = this.#outboxes.get(leader);
    if (outbox === undefined) {
      const connection = this.#deps.peers.open(leader, 'transaction-markers');
      outbox = { connection, waiting: [], inFlight: [], isSending: false };
      this.#outboxes.set(leader, outbox);
    }
    outbox.waiting.push(marker);
    if (outbox.isSending) return;
    outbox.isSending = true;
    const target = outbox;
    this.#deps.world.timers.endOfTurn(() => void this.#send(target));
  }

  async #send(outbox: Outbox): Promise<void> {
    while (outbox.waiting.length > 0 && !this.#isClosed) {
      const markers = outbox.waiting.splice(0, markersPerRequest).filter(({ job }) => !job.isCancelled());
      if (markers.length === 0) continue;
      outbox.inFlight = markers;
      try {
        const { timeoutMs } = this.#deps;
        const response = await outbox.connection.send(WriteTxnMarkers, requestOf(markers), { timeoutMs });
        this.#onResponse(markers, response);
      } catch (error) {
        this.#deps.logger.debug({ error: String(error), markers: markers.length }, 'WriteTxnMarkers failed; retrying');
        this.#routeLater(markers);
      }
    }
    outbox.inFlight = [];
    outbox.isSending = false;
  }

  #onResponse(markers: readonly Marker[], response: ResponseOf<typeof WriteTxnMarkers>): void {
    const errors = new Map<string, ErrorCode>();
    for (const { producerId, topics } of response.markers) {
      for (const { name, partitions } of topics) {
        for (const { partitionIndex, errorCode } of partitions) {
          errors.set(`${producerId} ${partitionIndex} ${name}`, errorCode as ErrorCode);
        }
      }
    }
    const errorOf = ({ job, topic, partition }: Marker): ErrorCode => {
      return errors.get(`${job.ending.producerId} ${partition} ${topic}`) ?? ErrorCode.UNKNOWN_SERVER_ERROR;
    };
    this.#routeLater(markers.filter((marker) => !this.#handleResult(marker, errorOf(marker))));
  }

  /** Handles the result of writing one marker. Returns false if the marker must be retried. */
  #handleResult(marker: Marker, error: ErrorCode): boolean {
    if (error === ErrorCode.NONE) {
      this.#written(marker);
      return true;
    }
    if (!isFinal(error)) return false;
    const { job, topic, partition } = marker;
    const { transactionalId } = job;
    const text = 'transaction marker rejected: fenced by a newer coordinator epoch or producer epoch';
    this.#deps.logger.warn({ transactionalId, topic, partition, error: errorName(error) }, text);
    return true;
  }

  #written({ job, left }: Marker): void {
    if (--left.count === 0 && !job.isCancelled()) job.onWritten();
  }
}

function isFinal(error: ErrorCode): boolean {
  return error === ErrorCode.INVALID_PRODUCER_EPOCH || error === ErrorCode.TRANSACTION_COORDINATOR_FENCED;
}

function endOfTurn(timers: Timers): Promise<void> {
  return new Promise((resolve) => timers.endOfTurn(resolve));
}

function markerOf({ ending, isCommit, coordinatorEpoch }: MarkerJob): TransactionMarker {
  return {
    producerId: ending.producerId,
    producerEpoch: ending.producerEpoch,
    transactionResult: isCommit,
    coordinatorEpoch,
    transactionVersion: ending.clientVersion,
  };
}

function requestOf(markers: readonly Marker[]): Request {
  const byJob = Map.groupBy(markers, ({ job }) => job);
  return {
    markers: Array.from(byJob, ([job, of]) => ({
      ...markerOf(job),
      topics: Array.from(
        Map.groupBy(of, ({ topic }) => topic),
        ([name, partitions]) => {
          return { name, partitionIndexes: partitions.map(({ partition }) => partition) };
        },
      ),
    })),
  };
}
