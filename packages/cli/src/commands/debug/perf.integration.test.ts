import { afterEach, expect, test, vi } from 'vitest';
import { translateKafkaTool } from '../../kafka-tools.ts';
import { FormattedNodes, runCommand } from '../../testing/formatted-nodes.ts';

afterEach(() => void vi.restoreAllMocks());

test("produce, consume and latency measurements are printed in the format of Kafka's tools", async () => {
  await using nodes = await FormattedNodes.create(1);
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const at = nodes.brokerAddress(1);
  const printed = async (...args: readonly string[]): Promise<string[]> => {
    log.mockClear();
    await runCommand(...args);
    return log.mock.calls.map(([line]) => String(line));
  };

  const producing = ['--topic', 'test', '--num-records', '2000', '--record-size', '50', '--throughput', '-1'];
  const properties = ['--producer-props', `bootstrap.servers=${at}`, 'acks=1', 'linger.ms=1'];
  const [sent] = await printed(...translateKafkaTool(['kafka-producer-perf-test', ...producing, ...properties]));
  expect(sent).toMatch(/^2000 records sent, [\d.]+ records\/sec \([\d.]+ MB\/sec\), .* ms 99\.9th\.$/);

  const consuming = ['--topic', 'test', '--messages', '1500', '--bootstrap-server', at];
  const [header, read] = await printed(...translateKafkaTool(['kafka-consumer-perf-test', ...consuming]));
  expect(header).toMatch(/^start\.time, end\.time, data\.consumed\.in\.MB/);
  expect(read?.split(', ')[4]).toBe('1500');

  const [summary] = await printed('debug', 'perf', 'consume', 'test', '--json', '--bootstrap-server', at);
  expect(JSON.parse(summary ?? '')).toMatchObject({ records: 2000, bytes: 100_000 });

  const [mean, percentiles] = await printed(
    ...translateKafkaTool(['kafka-e2e-latency', at, 'test', '10', 'all', '20']),
  );
  expect(mean).toMatch(/^Avg latency: [\d.]+ ms$/);
  expect(percentiles).toMatch(/^Percentiles: 50th = [\d.]+, 99th = [\d.]+, 99\.9th = [\d.]+$/);
});
