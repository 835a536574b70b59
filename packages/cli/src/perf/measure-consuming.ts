/** Measures consumer throughput. */
import type { Kafka } from '@tidelog/client';
import { StatusLine } from '../support/status-line.ts';
import { consumedHeader, consumerSummaryLine } from './core/kafka-lines.ts';
import { Tally, type Summary } from './core/tally.ts';
import { ProgressLine } from './progress-line.ts';

export interface ConsumingOptions {
  readonly topics: readonly string[];
  readonly group: string | undefined;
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
  const { topics, group, from, records, idleTimeoutMs, hasHeader, isQuiet } = options;
  if (hasHeader && !isQuiet) console.log(consumedHeader);
  const status = new StatusLine();
  const progress = new ProgressLine(status, records ?? Infinity);
  const startedAt = new Date();
  const total = new Tally(performance.now());
  let assignedAt = group === undefined ? startedAt.getTime() : undefined;
  const consumer = kafka.consumer({
    topics,
    group,
    from,
    stopAtEnd: records === undefined,
    onAssigned: () => void (assignedAt ??= Date.now()),
  });
  const idleTimer = setTimeout(() => void consumer.close(), idleTimeoutMs);
  for await (const { messages } of consumer.batches()) {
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
  if (!isQuiet) console.log(consumerSummaryLine({ total, startedAt, endedAt, rebalanceMs }));
  return summary;
}
