/**
 * Kafka's BrokerTopicMetrics: one series per existing topic, plus an unlabeled total.
 *
 * At most `maxTopicSeries` topics get their own series, so a client that creates topics cannot grow the metrics without
 * limit. Further topics count only in the total. Deleting a tracked topic frees its series for another topic.
 */
import type { Labels, Metrics, Uuid } from '@tidelog/base';
import type { MetadataImage } from '@tidelog/metadata';

export const maxTopicSeries = 1000;

/** The counters of one topic, named as in Kafka. The metric name contains the field name in lowercase. */
export class TopicCounts {
  messagesIn = 0;
  bytesIn = 0;
  bytesOut = 0;
  bytesRejected = 0;
  totalProduceRequests = 0;
  totalFetchRequests = 0;
  failedProduceRequests = 0;
  failedFetchRequests = 0;
  totalShareFetchRequests = 0;
  failedShareFetchRequests = 0;
  totalShareAcknowledgementRequests = 0;
  failedShareAcknowledgementRequests = 0;
  replicationBytesIn = 0;
  replicationBytesOut = 0;
  invalidMessageCrcRecords = 0;
  remoteFetchBytes = 0;
  remoteFetchRequests = 0;
  remoteFetchErrors = 0;
  remoteCopyBytes = 0;
  remoteCopyRequests = 0;
  remoteCopyErrors = 0;
  /** Always 0, because the broker stores and serves batches without converting their format. */
  produceMessageConversions = 0;
  fetchMessageConversions = 0;
}

type CounterName = keyof TopicCounts;

const help: Readonly<Record<CounterName, string>> = {
  messagesIn: 'Records appended by producers.',
  bytesIn: 'Bytes of record batches appended by producers.',
  bytesOut: 'Bytes of record batches sent to consumers.',
  bytesRejected: 'Bytes of produced record batches that the broker rejected.',
  totalProduceRequests: 'Produce requests, counted once per partition.',
  totalFetchRequests: 'Consumer fetch requests, counted once per partition.',
  failedProduceRequests: 'Produce requests that failed, counted once per partition. Leader changes are not counted.',
  failedFetchRequests: 'Fetch requests that failed, counted once per partition. Leader changes are not counted.',
  totalShareFetchRequests: 'ShareFetch requests, counted once per partition.',
  failedShareFetchRequests: 'ShareFetch requests that failed, counted once per partition.',
  totalShareAcknowledgementRequests: 'Requests with share acknowledgements, counted once per partition.',
  failedShareAcknowledgementRequests: 'Requests with share acknowledgements that failed, counted once per partition.',
  replicationBytesIn: 'Bytes of record batches fetched from leaders.',
  replicationBytesOut: 'Bytes of record batches sent to followers.',
  invalidMessageCrcRecords: 'Produced record batches that were rejected because of an invalid CRC.',
  remoteFetchBytes: 'Bytes of record batches that fetches read from remote storage or its cache.',
  remoteFetchRequests: 'Reads that were served from remote storage or its cache, counted once per partition.',
  remoteFetchErrors: 'Downloads from remote storage that failed.',
  remoteCopyBytes: 'Bytes of segments uploaded to remote storage.',
  remoteCopyRequests: 'Segment uploads to remote storage, including failed ones.',
  remoteCopyErrors: 'Uploads to remote storage that failed or were not committed.',
  produceMessageConversions: 'Produced records converted to another message format. Always 0.',
  fetchMessageConversions: 'Fetched records converted to another message format. Always 0.',
};

interface TrackedTopic {
  /** Distinguishes a recreated topic from the deleted topic of the same name. */
  readonly id: Uuid | undefined;
  readonly labels: Labels;
  readonly counts: TopicCounts;
}

const names = Object.keys(new TopicCounts()) as CounterName[];

export class TopicMetrics {
  readonly #topics = new Map<string, TrackedTopic>();
  /** Combined counts of deleted topics and of topics beyond `maxTopicSeries`. */
  readonly #others = new TopicCounts();
  readonly #image: () => MetadataImage;
  /** The topics image that was last checked for deleted topics. */
  #searched: MetadataImage['topics'] | undefined;

  constructor(metrics: Metrics, image: () => MetadataImage) {
    this.#image = image;
    for (const name of names) {
      const options = {
        name: `kafka_server_brokertopicmetrics_${name.toLowerCase()}_total`,
        help: help[name],
        labels: ['topic'],
      };
      metrics.counterOf(options, () => this.#read(name));
    }
  }

  /** Returns the counters of a topic. Do not cache the result, because the topic may be deleted. */
  of(topic: string): TopicCounts {
    this.#forgetDeleted();
    const known = this.#topics.get(topic);
    if (known !== undefined) return known.counts;
    if (this.#topics.size >= maxTopicSeries) return this.#others;
    const counts = new TopicCounts();
    this.#topics.set(topic, { id: this.#image().topics.get(topic)?.id, labels: { topic }, counts });
    return counts;
  }

  /**
   * Returns the total and the per-topic series of a counter. As in Kafka, a topic has no series until its count is
   * nonzero.
   */
  #read(name: CounterName): (readonly [Labels, number])[] {
    this.#forgetDeleted();
    let total = this.#others[name];
    const series: (readonly [Labels, number])[] = [];
    for (const { labels, counts } of this.#topics.values()) {
      if (counts[name] === 0) continue;
      total += counts[name];
      series.push([labels, counts[name]]);
    }
    return [[{}, total], ...series];
  }

  #forgetDeleted(): void {
    const { topics } = this.#image();
    if (topics === this.#searched) return;
    this.#searched = topics;
    for (const [topic, { id, counts }] of this.#topics) {
      if (id !== undefined && topics.get(topic)?.id === id) continue;
      this.#topics.delete(topic);
      for (const name of names) this.#others[name] += counts[name];
    }
  }
}
