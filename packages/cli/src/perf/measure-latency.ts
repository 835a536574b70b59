/** Measures end-to-end latency from producer to consumer. Records are sent one at a time to avoid queuing delay. */
import type { Kafka } from '@tidelog/client';
import { StatusLine } from '../support/status-line.ts';
import { latencySummaryLines } from './core/kafka-lines.ts';
import { Tally, type Summary } from './core/tally.ts';
import { ProgressLine } from './progress-line.ts';

export interface LatencyOptions {
  readonly topic: string;
  readonly records: number;
  readonly recordBytes: number;
  readonly acks: 'all' | 1;
  readonly isQuiet: boolean;
}

/** The number of initial records that are not measured, because they include connection setup and leader discovery. */
const warmUp = 20;

export async function measureLatency(kafka: Kafka, options: LatencyOptions): Promise<Summary> {
  const { topic, records, recordBytes, acks, isQuiet } = options;
  const producer = kafka.producer({ acks });
  // Identifies this run's records, so that records from other producers are skipped.
  const run = `${process.pid}-${Date.now()}`;
  await using consumer = kafka.consumer({ topics: [topic], from: new Date() });
  const arriving = consumer[Symbol.asyncIterator]();
  // End the iteration before closing the consumer. Otherwise `close` would wait for the current message to be
  // processed.
  await using _ = { [Symbol.asyncDispose]: async () => void (await arriving.return?.()) };
  const status = new StatusLine();
  const progress = new ProgressLine(status, records);
  const total = new Tally(performance.now());
  for (let sent = -warmUp; sent < records; sent++) {
    const value = Buffer.from(`${run}:${sent}`.padEnd(recordBytes, '.'));
    const sentAt = performance.now();
    await producer.send(topic, { value });
    for (;;) {
      const { value: message, done } = await arriving.next();
      if (done === true) throw new Error(`the consumer closed before receiving record ${sent}`);
      if (message.value?.equals(value) === true) break;
    }
    if (sent < 0) continue;
    total.add(value.length, performance.now() - sentAt);
    if (!isQuiet) progress.at(total, true);
  }
  const summary = total.summary(performance.now());
  status.clear();
  if (!isQuiet) for (const line of latencySummaryLines(total)) console.log(line);
  return summary;
}
