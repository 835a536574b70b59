/** Measures producer throughput and the latency from send to acknowledgment. */
import { setImmediate as yieldToEventLoop, setTimeout as sleep } from 'node:timers/promises';
import type { Producer } from '@tidelog/client';
import { StatusLine } from '../support/status-line.ts';
import { producerSummaryLine, producerProgressLine } from './core/kafka-lines.ts';
import { Tally, type Summary } from './core/tally.ts';
import { ProgressLine } from './progress-line.ts';

export interface ProducingOptions {
  readonly topic: string;
  readonly records: number;
  /** The maximum number of records per second, or a negative number for no limit. */
  readonly throughput: number;
  readonly value: (index: number) => Buffer;
  readonly reportingMs: number;
  /** Suppresses the text output, for --json. */
  readonly isQuiet: boolean;
}

/** The number of records sent per event loop iteration, so that they can share batches. */
const recordsPerIteration = 500;

export async function measureProducing(producer: Producer, options: ProducingOptions): Promise<Summary> {
  const { topic, records, throughput, value, reportingMs, isQuiet } = options;
  const status = new StatusLine();
  const progress = new ProgressLine(status, records);
  const startedAt = performance.now();
  const total = new Tally(startedAt);
  let window = new Tally(startedAt);
  const state = { inFlight: 0, failure: undefined as unknown };
  const onDelivered = (bytes: number, sentAt: number): void => {
    const now = performance.now();
    state.inFlight--;
    total.add(bytes, now - sentAt);
    window.add(bytes, now - sentAt);
    if (isQuiet) return;
    if (now - window.since >= reportingMs) {
      status.clear();
      console.log(producerProgressLine(window, now));
      window = new Tally(now);
    }
    progress.at(total, true);
  };
  for (let sent = 0; sent < records && state.failure === undefined;) {
    const allowed = throughput < 0 ? Infinity : ((performance.now() - startedAt) * throughput) / 1000 + 1;
    const until = Math.min(records, sent + recordsPerIteration, Math.floor(allowed));
    for (; sent < until; sent++) {
      const payload = value(sent);
      const sentAt = performance.now();
      state.inFlight++;
      producer.send(topic, { value: payload }).then(
        () => onDelivered(payload.length, sentAt),
        (error: unknown) => void (state.failure ??= error),
      );
    }
    if (sent > allowed - 1) await sleep(1);
    else await yieldToEventLoop();
    await producer.ready();
  }
  await producer.flush();
  // Wait for the remaining delivery callbacks, which may run after `flush` has resolved.
  while (state.inFlight > 0 && state.failure === undefined) await yieldToEventLoop();
  status.clear();
  if (state.failure !== undefined) throw state.failure;
  const endedAt = performance.now();
  if (!isQuiet) console.log(producerSummaryLine(total, endedAt));
  return total.summary(endedAt);
}
