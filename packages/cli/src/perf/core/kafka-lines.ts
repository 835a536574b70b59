/** Formats results exactly as Kafka's performance tools do, because scripts and dashboards parse that output. */
import type { Millis } from '@tidelog/base';
import type { Tally } from './tally.ts';

/** Formats the producer's periodic progress line. */
export function producerProgressLine(window: Tally, now: Millis): string {
  const { perSecond, mbPerSecond } = window.rate(now);
  return (
    `${window.count} records sent, ${perSecond.toFixed(1)} records/sec (${mbPerSecond.toFixed(2)} MB/sec), ` +
    `${window.meanLatencyMs.toFixed(1)} ms avg latency, ${window.maxLatencyMs.toFixed(1)} ms max latency.`
  );
}

/** Formats the producer's final summary line. */
export function producerSummaryLine(total: Tally, now: Millis): string {
  const { perSecond, mbPerSecond } = total.rate(now);
  const [p50 = 0, p95 = 0, p99 = 0, p999 = 0] = total.percentiles(50, 95, 99, 99.9).map(Math.round);
  return (
    `${total.count} records sent, ${perSecond.toFixed(6)} records/sec (${mbPerSecond.toFixed(2)} MB/sec), ` +
    `${total.meanLatencyMs.toFixed(2)} ms avg latency, ${total.maxLatencyMs.toFixed(2)} ms max latency, ` +
    `${p50} ms 50th, ${p95} ms 95th, ${p99} ms 99th, ${p999} ms 99.9th.`
  );
}

export const consumedHeader =
  'start.time, end.time, data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, ' +
  'rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec';

export interface ConsumerResult {
  readonly total: Tally;
  /** The wall-clock time at which the measurement started. */
  readonly startedAt: Date;
  readonly endedAt: Date;
  /** The time until the consumer received its partition assignment. */
  readonly rebalanceMs: Millis;
}

export function consumerSummaryLine({ total, startedAt, endedAt, rebalanceMs }: ConsumerResult): string {
  const elapsedMs = Math.max(1, endedAt.getTime() - startedAt.getTime());
  const fetchMs = Math.max(1, elapsedMs - rebalanceMs);
  const mb = total.bytes / 2 ** 20;
  return [
    timeText(startedAt),
    timeText(endedAt),
    mb.toFixed(4),
    rateText(mb, elapsedMs),
    total.count,
    rateText(total.count, elapsedMs),
    Math.round(rebalanceMs),
    Math.round(fetchMs),
    rateText(mb, fetchMs),
    rateText(total.count, fetchMs),
  ].join(', ');
}

export const shareConsumedHeader =
  'start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms';

export function shareConsumerSummaryLine({ total, startedAt, endedAt }: ConsumerResult): string {
  const elapsedMs = Math.max(1, endedAt.getTime() - startedAt.getTime());
  const mb = total.bytes / 2 ** 20;
  const rates = [rateText(mb, elapsedMs), rateText(total.count, elapsedMs)];
  return [timeText(startedAt), timeText(endedAt), mb.toFixed(4), ...rates, total.count, elapsedMs].join(', ');
}

function rateText(amount: number, ms: Millis): string {
  return ((amount * 1000) / ms).toFixed(4);
}

/** Formats end-to-end latency. Unlike Kafka, it prints fractions, because most values are below one millisecond. */
export function latencySummaryLines(total: Tally): string[] {
  const [p50 = 0, p99 = 0, p999 = 0] = total.percentiles(50, 99, 99.9);
  return [
    `Avg latency: ${total.meanLatencyMs.toFixed(4)} ms`,
    `Percentiles: 50th = ${p50}, 99th = ${p99}, 99.9th = ${p999}`,
  ];
}

/** Formats a date in local time, as in `2026-12-24 18:00:00:000`. */
function timeText(date: Date): string {
  const two = (part: number): string => String(part).padStart(2, '0');
  const day = `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
  const time = `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}`;
  return `${day} ${time}:${String(date.getMilliseconds()).padStart(3, '0')}`;
}
