/**
 * Writes the transaction markers of prepared transactions, like Kafka's `TransactionMarkerChannelManager`. Markers for
 * local partitions are appended directly. Each other broker gets one WriteTxnMarkers request at a time, with the
 * markers queued for it. A marker is retried until it is written, its topic is deleted or another coordinator takes
 * over.
 */
import type { Logger, Millis, Timers, TopicPartition, World } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';
import { BatchSender, type PeerConnections } from '@tidelog/net';
import { ErrorCode, errorName, WriteTxnMarkers, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import type { PreparedTransaction } from './core/transaction-inputs.ts';
import { epochBumpVersion } from './core/transaction.ts';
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
  /** `isOutdated` is true if a partition has rejected its marker because it has a newer producer epoch. */
  readonly onWritten: (result: { readonly isOutdated: boolean }) => void;
}

interface Marker extends TopicPartition {
  readonly job: MarkerJob;
  /** `count` is the number of the job's markers that are not written yet. All of its markers share this object. */
  readonly left: { count: number; isOutdated: boolean };
}

type Request = RequestInputOf<typeof WriteTxnMarkers>;

const retryMs: Millis = 20;
/** The maximum number of markers in one WriteTxnMarkers request, which bounds its size. */
const markersPerRequest = 2000;

export class MarkerWriter {
  readonly #deps: MarkerWriterDeps;
  /** Has one lane for each leader. */
  readonly #sender: BatchSender<Marker, number>;
  #decided: MarkerJob[] = [];
  #isClosed = false;

  constructor(deps: MarkerWriterDeps) {
    this.#deps = deps;
    this.#sender = new BatchSender({
      world: deps.world,
      maxItems: markersPerRequest,
      isObsolete: ({ job }) => job.isCancelled(),
      send: (markers, leader) => this.#send(markers, leader),
    });
  }

  write(job: MarkerJob): void {
    this.#decided.push(job);
    if (this.#decided.length === 1) void this.#writeAfterResponses();
  }

  /** Reroutes the markers that are queued for a fenced or demoted broker, whose requests may take long to fail. */
  onBrokerChanged(brokerId: number): void {
    const { cluster } = this.#deps.image();
    const isFenced = cluster.broker(brokerId)?.fenced ?? true;
    if (isFenced || cluster.isDemoted(brokerId)) this.#routeLater(this.#sender.withdraw(brokerId));
  }

  close(): void {
    this.#isClosed = true;
    this.#sender.close();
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
      const left = { count: 0, isOutdated: false };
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
      else this.#sender.add(marker, leader);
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

  /** A failed marker is routed again instead of being retried by the sender, because its leader may have changed. */
  async #send(markers: readonly Marker[], leader: number): Promise<void> {
    const { peers, logger, timeoutMs } = this.#deps;
    // Before transaction version 2 (KIP-890), a marker in flight cannot be rerouted safely, because the original could
    // still arrive and end the producer's next transaction.
    const outlastsFencing = markers.some(({ job }) => job.ending.clientVersion < epochBumpVersion);
    const connection = peers.to(leader, 'transaction-markers');
    try {
      const response = await connection.send(WriteTxnMarkers, requestOf(markers), { timeoutMs, outlastsFencing });
      this.#onResponse(markers, response);
    } catch (error) {
      logger.debug({ error: String(error), markers: markers.length }, 'WriteTxnMarkers failed; retrying');
      this.#routeLater(markers);
    }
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
    if (error === ErrorCode.INVALID_PRODUCER_EPOCH) {
      marker.left.isOutdated = true;
      this.#written(marker);
    }
    return true;
  }

  #written({ job, left }: Marker): void {
    left.count--;
    if (left.count === 0 && !job.isCancelled()) job.onWritten({ isOutdated: left.isOutdated });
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
