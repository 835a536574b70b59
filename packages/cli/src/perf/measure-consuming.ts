/** Measures the throughput of a consumer or a share consumer. */
import type { Kafka, Message } from '@tidelog/client';
import { StatusLine } from '../support/status-line.ts';
import {
  consumedHeader,
  consumerSummaryLine,
  shareConsumedHeader,
  shareConsumerSummaryLine,
} from './core/kafka-lines.ts';
import { Tally, type Summary } from './core/tally.ts';
import { ProgressLine } from './progress-line.ts';

export interface ConsumingOptions {
  readonly topics: readonly string[];
  readonly group: string | undefined;
  /** If set, a share consumer is measured. `group` and `from` then have no effect, and `records` is required. */
  readonly shareGroup: string | undefined;
  readonly from: 'earliest' | 'latest';
  /**
   * The number of records to consume. If undefined, the run stops at the end offsets that the partitions had when it
   * started.
   */
  readonly records: number | undefined;
  /** The measurement ends if no record arrives for this long. */
  readonly idleTimeoutMs: number;
  readonly hasHeader: boolean;
  readonly isQuiet: boolean;
}

export async function measureConsuming(kafka: Kafka, options: ConsumingOptions): Promise<Summary> {
  const { group, shareGroup, records, idleTimeoutMs, hasHeader, isQuiet } = options;
  if (hasHeader && !isQuiet) console.log(shareGroup === undefined ? consumedHeader : shareConsumedHeader);
  const status = new StatusLine();
  const progress = new ProgressLine(status, records ?? Infinity);
  const startedAt = new Date();
  const total = new Tally(performance.now());
  let assignedAt = (group ?? shareGroup) === undefined ? startedAt.getTime() : undefined;
  const { consumer, batches } = startConsumer(kafka, options, () => void (assignedAt ??= Date.now()));
  const idleTimer = setTimeout(() => void consumer.close(), idleTimeoutMs);
  for await (const { messages } of batches) {
    idleTimer.refresh();
    for (const { key, value } of messages) {
      if (total.count === records) break;
      total.add((key?.length ?? 0) + (value?.length ?? 0));
    }
    if (!isQuiet) progress.at(total, false);
    if (total.count === records) break;
  }
  clearTimeout(idleTimer);
  const summary = total.summary(performance.now());
  const endedAt = new Date();
  status.clear();
  if (records !== undefined && total.count < records) {
    console.error(
      `Received only ${total.count} of ${records} records: none arrived for ${idleTimeoutMs} ms (--timeout).`,
    );
  }
  const rebalanceMs = (assignedAt ?? endedAt.getTime()) - startedAt.getTime();
  const summaryLine = shareGroup === undefined ? consumerSummaryLine : shareConsumerSummaryLine;
  if (!isQuiet) console.log(summaryLine({ total, startedAt, endedAt, rebalanceMs }));
  return summary;
}

interface StartedConsumer {
  readonly consumer: { close(): Promise<void> };
  readonly batches: AsyncIterable<{ readonly messages: readonly Message[] }>;
}

function startConsumer(kafka: Kafka, options: ConsumingOptions, onAssigned: () => void): StartedConsumer {
  const { topics, group, shareGroup, from, records } = options;
  if (shareGroup === undefined) {
    const consumer = kafka.consumer({ topics, group, from, stopAtEnd: records === undefined, onAssigned });
    return { consumer, batches: consumer.batches() };
  }
  const consumer = kafka.shareConsumer({
    topics,
    group: shareGroup,
    acknowledgement: 'explicit',
    maxMessages: 500,
    onAssigned,
  });
  async function* batches(): StartedConsumer['batches'] {
    for await (const message of consumer) {
      void message.accept();
      yield { messages: [message] };
    }
  }
  return { consumer, batches: batches() };
}
