/** A minimal share consumer for broker tests. It has one connection and keeps track of its session epoch. */
import type { Uuid } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';
import { errorName, ShareAcknowledge, ShareFetch, type RequestInputOf, type ResponseOf } from '@tidelog/protocol';
import { AcknowledgeType, type AcknowledgementBatch } from '../share/core/acknowledgements.ts';
import type { AcquiredRecords } from '../share/core/share-partition-core.ts';
import type { StandaloneBroker } from './standalone-broker.ts';

export interface Subscription {
  readonly groupId: string;
  readonly memberId: string;
  readonly topicId: Uuid;
  readonly partitions: number;
}

export interface ShareFetchOptions extends Partial<RequestInputOf<typeof ShareFetch>> {
  /** For the first partition. */
  readonly acknowledge?: readonly AcknowledgementBatch[];
}

export type ShareFetchResponse = ResponseOf<typeof ShareFetch>;

export function acknowledgement(
  type: keyof typeof AcknowledgeType,
  firstOffset: number,
  lastOffset = firstOffset,
): AcknowledgementBatch {
  return { firstOffset, lastOffset, acknowledgeTypes: [AcknowledgeType[type]] };
}

/** Formats ranges as `first-last#deliveryCount`. */
export function rangesText(ranges: readonly AcquiredRecords[]): string {
  return ranges
    .map(({ firstOffset, lastOffset, deliveryCount }) => `${firstOffset}-${lastOffset}#${deliveryCount}`)
    .join(' ');
}

/** Returns the acquired ranges, or the name of the response's first error. */
export function summaryOf({ errorCode, responses }: ShareFetchResponse): string {
  const partitions = responses.flatMap((topic) => topic.partitions);
  const errors = [errorCode, ...partitions.flatMap((one) => [one.errorCode, one.acknowledgeErrorCode])];
  const error = errors.find((code) => code !== 0);
  return error === undefined ? rangesText(partitions.flatMap((one) => one.acquiredRecords)) : errorName(error);
}

let connections = 0;

export class ShareMember {
  readonly #standalone: StandaloneBroker;
  readonly #subscription: Subscription;
  #onDisconnect: (() => void)[] = [];
  /** The epoch of the next request. */
  epoch = 0;
  context: Partial<RequestContext> = {
    connectionId: ++connections,
    onDisconnect: (callback) => void this.#onDisconnect.push(callback),
  };

  constructor(standalone: StandaloneBroker, subscription: Subscription) {
    this.#standalone = standalone;
    this.#subscription = subscription;
  }

  /** Sends a ShareFetch in record-limit mode that waits for up to an hour. */
  send({ acknowledge = [], ...fields }: ShareFetchOptions = {}): Promise<ShareFetchResponse> {
    const limits = { maxWaitMs: 3_600_000, minBytes: 1, maxRecords: 100, batchSize: 100, shareAcquireMode: 1 };
    const request = { ...this.#request(acknowledge), ...limits, forgottenTopicsData: [], ...fields };
    return this.#standalone.request(ShareFetch, request, this.context);
  }

  /** Sends a ShareFetch and returns the acquired offset ranges as text, or the name of the first error. */
  async fetch(options: ShareFetchOptions = {}): Promise<string> {
    return summaryOf(await this.send(options));
  }

  /** Like `fetch`, but does not wait for records. */
  poll(options: ShareFetchOptions = {}): Promise<string> {
    return this.fetch({ maxWaitMs: 0, ...options });
  }

  /** Sends a ShareAcknowledge for the first partition, and returns the name of the error code. */
  async acknowledge(...batches: readonly AcknowledgementBatch[]): Promise<string> {
    const isRenewAck = batches.some(({ acknowledgeTypes }) => acknowledgeTypes.includes(AcknowledgeType.RENEW));
    const request = { ...this.#request(batches), isRenewAck };
    const { errorCode, responses } = await this.#standalone.request(ShareAcknowledge, request, this.context);
    return errorName(errorCode || (responses[0]?.partitions[0]?.errorCode ?? 0));
  }

  /** Closes the session with the given final acknowledgements. */
  close(...batches: readonly AcknowledgementBatch[]): Promise<string> {
    this.epoch = -1;
    return this.acknowledge(...batches);
  }

  disconnect(): void {
    for (const callback of this.#onDisconnect.splice(0)) callback();
  }

  #request(batches: readonly AcknowledgementBatch[]): RequestInputOf<typeof ShareAcknowledge> {
    const { groupId, memberId, topicId, partitions: length } = this.#subscription;
    const partitions = Array.from({ length }, (_, partitionIndex) => ({
      partitionIndex,
      acknowledgementBatches: partitionIndex === 0 ? batches : [],
    }));
    return { groupId, memberId, shareSessionEpoch: this.epoch++, topics: [{ topicId, partitions }] };
  }
}
