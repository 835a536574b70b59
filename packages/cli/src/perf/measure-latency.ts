/** How long a record takes from a producer to a consumer: one at a time, so that none waits for another. */
import type { Kafka } from '@tidelog/client';
import { StatusLine } from '../support/status-line.ts';
import { latencyInAll } from './core/kafka-lines.ts';
import { Tally, type Summary } from './core/tally.ts';
import { ProgressLine } from './progress-line.ts';

export interface LatencyOptions {
  readonly topic: string;
  readonly records: number;
  readonly recordBytes: number;
  readonly acks: 'all' | 1;
  readonly isQuiet: boolean;
}

/** The first ones open connections and find leaders: they are sent, and not counted. */
const warmUp = 20;

export async function measureLatency(kafka: Kafka, options: LatencyOptions): Promise<Summary> {
  const { topic, records, recordBytes, acks, isQuiet } = options;
  const producer = kafka.producer({ acks });
  // Other records that come meanwhile are passed over.
  const run = `${process.pid}-${Date.now()}`;
  await using consumer = kafka.consumer({ topics: [topic], from: new Date() });
  const arriving = consumer[Symbol.asyncIterator]();
  // Closing waits for the message in hand until the loop is left.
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
      if (done === true) throw new Error(`the consumer ended before record ${sent} came`);
      if (message.value?.equals(value) === true) break;
    }
    if (sent < 0) continue;
    total.add(value.length, performance.now() - sentAt);
    if (!isQuiet) progress.at(total, true);
  }
  const summary = total.summary(performance.now());
  status.clear();
  if (!isQuiet) for (const line of latencyInAll(total)) console.log(line);
  return summary;
}
