import { expect, test } from 'vitest';
import { MetricsRegistry } from './metrics-registry.ts';
import { exposeProcess } from './process-metrics.ts';

test('the disk I/O metrics are omitted if /proc/self/io is unreadable', () => {
  const metrics = new MetricsRegistry();
  exposeProcess(metrics, '/proc/self/no-such-file');
  expect(metrics.value('kafka_network_socketserver_networkprocessoravgidle_percent')).toBeDefined();
  expect(metrics.value('kafka_server_kafkaserver_linux_disk_read_bytes')).toBeUndefined();
});
