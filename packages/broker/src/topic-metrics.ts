/**
 * Kafka's BrokerTopicMetrics: one series per existing topic, plus an unlabeled total.
 *
 * At most `maxTopics` topics get their own series, so a client that creates topics cannot grow the metrics without
 * limit. Further topics count only in the total. Deleting a tracked topic frees its series for another topic.
 */
import type { Labels, Metrics } from '@tidelog/core';
import type { MetadataImage } from '@tidelog/metadata';

const maxTopics = 1000;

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
  replicationBytesIn = 0;
  replicationBytesOut = 0;
  invalidMessageCrcRecords = 0;
  /** Always 0, because the broker stores and serves batches without converting their format. */
  produceMessageConversions = 0;
  fetchMessageConversions = 0;
}

type CounterName = keyof TopicCounts;

const names = Object.keys(new TopicCounts()) as CounterName[];

export class TopicMetrics {
  readonly #topics = new Map<string, { readonly labels: Labels; readonly counts: TopicCounts }>();
  /** Combined counts of deleted topics and of topics beyond `maxTopics`. */
  readonly #others = new TopicCounts();
  readonly #image: () => MetadataImage;
  /** The topics image that was last checked for deleted topics. */
  #searched: MetadataImage['topics'] | undefined;

  constructor(metrics: Metrics, image: () => MetadataImage) {
    this.#image = image;
    for (const name of names) {
      const options = {
        name: `kafka_server_brokertopicmetrics_${name.toLowerCase()}_total`,
        help: `Kafka's BrokerTopicMetrics ${name}.`,
        labels: ['topic'],
      };
      metrics.counterOf(options, () => this.#read(name));
    }
  }

  /** Returns the counters of a topic. Do not cache the result, because the topic may be deleted. */
  of(topic: string): TopicCounts {
    const known = this.#topics.get(topic);
    if (known !== undefined) return known.counts;
    if (this.#topics.size >= maxTopics) this.#forgetDeleted();
    if (this.#topics.size >= maxTopics) return this.#others;
    const counts = new TopicCounts();
    this.#topics.set(topic, { labels: { topic }, counts });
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
    for (const [topic, { counts }] of this.#topics) {
      if (topics.get(topic) !== undefined) continue;
      this.#topics.delete(topic);
      for (const name of names) this.#others[name] += counts[name];
    }
  }
}
