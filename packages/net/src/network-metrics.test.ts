import type { Labels, MetricOptions, Metrics, Reading } from '@tidelog/base';
import { expect, test } from 'vitest';
import { startListener, until } from './testing/wire.ts';

/** A fake metrics registry that keeps the last value or the observation count of each series. */
class CountedMetrics implements Metrics {
  readonly #values = new Map<string, number>();
  readonly #readings = new Map<string, () => Reading>();

  counter = ({ name }: MetricOptions) => ({
    add: (amount = 1, labels: Labels = {}) => this.#set(name, labels, this.value(name, labels) + amount),
  });
  gauge = ({ name }: MetricOptions) => ({
    set: (value: number, labels: Labels = {}) => this.#set(name, labels, value),
  });
  gaugeOf = () => undefined;
  counterOf = ({ name }: MetricOptions, read: () => Reading) => void this.#readings.set(name, read);
  histogram = ({ name }: MetricOptions, labels: Labels = {}) => ({
    observe: () => this.#set(name, labels, this.value(name, labels) + 1),
  });

  value(name: string, labels: Labels): number {
    const reading = this.#readings.get(name)?.() ?? [];
    for (const [one, value] of typeof reading === 'number' ? [] : reading) this.#set(name, one, value);
    return this.#values.get(`${name} ${JSON.stringify(labels)}`) ?? 0;
  }

  #set(name: string, labels: Labels, value: number): void {
    this.#values.set(`${name} ${JSON.stringify(labels)}`, value);
  }
}

test('request counts, sizes, latencies and connections are reported under the Kafka metric names', async () => {
  const metrics = new CountedMetrics();
  const { connect, listener } = await startListener({ metrics });
  const client = connect();
  client.heartbeat('now', 1, 3);
  client.heartbeat('later', 2, 3);
  await until(() => client.frames.length === 2);
  const prefix = 'kafka_network_requestmetrics';
  const request = { request: 'Heartbeat' };
  const connections = 'kafka_server_socket_server_metrics_connection';
  expect(metrics.value(`${prefix}_requests_total`, { ...request, version: '3' })).toBe(2);
  expect(metrics.value(`${prefix}_requestbytes_total`, request)).toBeGreaterThan(40);
  expect(metrics.value(`${prefix}_responsebytes_total`, request)).toBe(client.bytes);
  expect(metrics.value(`${prefix}_totaltimems`, request)).toBe(2);
  expect(metrics.value(`${prefix}_localtimems`, request)).toBe(2);
  expect(metrics.value(`${connections}_count`, { listener: 'PLAINTEXT' })).toBe(1);
  await listener.stop();
  expect(metrics.value(`${connections}_count`, { listener: 'PLAINTEXT' })).toBe(0);
  expect(metrics.value(`${connections}_creation_total`, { listener: 'PLAINTEXT' })).toBe(1);
});
