/**
 * Reads the load topic from the beginning with `@tidelog/client`, from the leaders or from the replicas in its rack
 * (KIP-392). Checks that offsets are consecutive, whichever replica serves them.
 *
 * The client retries after any fetch error and after a corrupt batch, which could hide a broker's bug. This class
 * therefore also checks each Fetch response.
 */
import type { Consumer, Message, MessageBatch } from '@tidelog/client';
import { must } from '@tidelog/base';
import { batchesOf, ErrorCode, errorName, Fetch, isRetriable, verifyCrc, type ResponseOf } from '@tidelog/protocol';
import { loadTopic } from '../cluster/settings.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import type { PartitionHistory } from '../oracle/partition-history.ts';
import type { Application } from './application.ts';
import { nameOf } from './record-name.ts';

export interface LoadConsumerOptions {
  readonly cluster: SimCluster;
  readonly application: Application;
  /** The histories, by partition. */
  readonly histories: readonly PartitionHistory[];
  /** The consumer's rack, or an empty string for none. */
  readonly rack: string;
  /** Makes the consumer occasionally seek back for a few batches, which forces reads from disk. */
  readonly rereads: boolean;
}

interface Cursor {
  readonly history: PartitionHistory;
  position: number;
  /** The highest position so far. After seeking back, the consumer returns to it when `batchesBack` reaches 0. */
  frontier: number;
  batchesBack: number;
}

type Fetched = ResponseOf<typeof Fetch>['responses'][number]['partitions'][number];

const rereadChance = 0.03;
const rereadBatches = 20;

export class LoadConsumer {
  readonly #options: LoadConsumerOptions;
  readonly #consumer: Consumer;
  readonly #cursors: readonly Cursor[];
  #rereads: boolean;

  constructor(options: LoadConsumerOptions) {
    const { application, histories, rack } = options;
    this.#options = options;
    this.#rereads = options.rereads;
    this.#cursors = histories.map((history) => ({ history, position: 0, frontier: 0, batchesBack: 0 }));
    this.#consumer = application.kafka.consumer({
      topics: [loadTopic],
      rack,
      isolation: 'read_uncommitted',
      partitionFetchBytes: 16_384,
    });
    application.intercept(Fetch, async ({ send }) => {
      const response = await send();
      for (const { partitions } of response.responses) for (const fetched of partitions) this.#checkResponse(fetched);
      return response;
    });
  }

  start(): void {
    const { application } = this.#options;
    application.spawn(async () => {
      await application.awaitTopic(loadTopic);
      for await (const batch of this.#consumer.batches()) this.#onBatch(batch);
    });
  }

  /** Stops seeking back, so that the consumer reaches the end of the log. */
  settle(): void {
    this.#rereads = false;
  }

  /** Returns true if the consumer has reached every leader's log end offset. */
  isAtEnd(): boolean {
    const positions = this.#consumer.lag();
    return this.#cursors.every(({ history }) =>
      positions.some(({ partition, processed }) => partition === history.partition && processed === history.endOffset),
    );
  }

  #onBatch({ partition, messages }: MessageBatch<Message>): void {
    const cursor = must(this.#cursors[partition]);
    const { history } = cursor;
    for (const { offset, value } of messages) {
      // The client resets a position that is out of range, which is correct only if its record was deleted.
      const isReset = cursor.position < history.deletedEnd && offset <= history.deletedEnd;
      if (offset !== cursor.position && !isReset) {
        const invariant = offset > cursor.position ? 'offset skipped' : 'committed record lost';
        this.#fail(invariant, partition, `expected offset ${cursor.position}, but received ${offset}`);
      }
      cursor.position = offset + 1;
      history.onSeen(offset, nameOf(value));
    }
    this.#maybeSeek(cursor);
  }

  #maybeSeek(cursor: Cursor): void {
    const { random } = this.#options.application;
    cursor.frontier = Math.max(cursor.frontier, cursor.position);
    if (this.#rereads && random.next() < rereadChance) {
      cursor.batchesBack = rereadBatches;
      this.#seek(cursor, Math.floor(cursor.frontier * random.next() ** 3));
    } else if (cursor.position < cursor.frontier && --cursor.batchesBack === 0) {
      this.#seek(cursor, cursor.frontier);
    }
  }

  #seek(cursor: Cursor, offset: number): void {
    cursor.position = offset;
    this.#consumer.seek(loadTopic, cursor.history.partition, offset);
  }

  #checkResponse({ partitionIndex: partition, errorCode, records, highWatermark }: Fetched): void {
    const isExpected =
      errorCode === ErrorCode.NONE || errorCode === ErrorCode.OFFSET_OUT_OF_RANGE || isRetriable(errorCode);
    if (!isExpected && !this.#options.cluster.toleratesFetchError(loadTopic, partition)) {
      this.#fail('unexpected error code', partition, `a fetch failed with ${errorName(errorCode)}`);
    }
    if (records === null) return;
    for (const { header, bytes } of batchesOf(records)) {
      const batch = `the batch at offset ${header.baseOffset}`;
      if (!verifyCrc(bytes, 0, header)) this.#fail('corrupt record served', partition, `${batch} has an invalid CRC`);
      if (header.lastOffset >= highWatermark) {
        this.#fail('served before commit', partition, `${batch} is beyond high watermark ${highWatermark}`);
      }
    }
  }

  #fail(invariant: string, partition: number, detail: string): never {
    return this.#options.application.fail(invariant, `${loadTopic}-${partition}: ${detail}`);
  }
}
