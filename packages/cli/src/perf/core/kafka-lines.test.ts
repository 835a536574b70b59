import { expect, test } from 'vitest';
import { consumerSummaryLine, latencySummaryLines, producerSummaryLine, producerProgressLine } from './kafka-lines.ts';
import { Tally } from './tally.ts';

function tallyOf(latencies: readonly number[]): Tally {
  const tally = new Tally(1000);
  for (const latency of latencies) tally.add(2 ** 20, latency);
  return tally;
}

test("the output matches the format of Kafka's performance tools", () => {
  const hundred = tallyOf(Array.from({ length: 100 }, (_, i) => i + 1));
  expect(producerProgressLine(hundred, 3000)).toBe(
    '100 records sent, 50.0 records/sec (50.00 MB/sec), 50.5 ms avg latency, 100.0 ms max latency.',
  );
  expect(producerSummaryLine(hundred, 3000)).toBe(
    '100 records sent, 50.000000 records/sec (50.00 MB/sec), 50.50 ms avg latency, 100.00 ms max latency, ' +
      '50 ms 50th, 95 ms 95th, 99 ms 99th, 100 ms 99.9th.',
  );
  const startedAt = new Date(2026, 11, 24, 18, 0, 0, 7);
  const endedAt = new Date(startedAt.getTime() + 2000);
  expect(consumerSummaryLine({ total: hundred, startedAt, endedAt, rebalanceMs: 1000 })).toBe(
    '2026-12-24 18:00:00:007, 2026-12-24 18:00:02:007, 100.0000, 50.0000, 100, 50.0000, 1000, 1000, 100.0000, 100.0000',
  );
  expect(latencySummaryLines(tallyOf([0.4, 0.4, 0.4, 2.2]))).toEqual([
    'Avg latency: 0.8500 ms',
    'Percentiles: 50th = 0.4, 99th = 2.2, 99.9th = 2.2',
  ]);
});

test('an empty measurement is formatted with zeros', () => {
  expect(producerSummaryLine(new Tally(0), 0)).toContain(
    '0 records sent, 0.000000 records/sec (0.00 MB/sec), 0.00 ms avg',
  );
});
