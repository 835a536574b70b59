/**
 * Exports Kafka's thread idle and disk I/O metrics. One event loop does the work of both the network threads and the
 * request handlers, so both idle metrics report the event loop's idle ratio.
 */
import { openSync, readSync } from 'node:fs';
import { performance, type EventLoopUtilization } from 'node:perf_hooks';
import type { Metrics } from '@tidelog/base';

/** The minimum measurement window. A shorter one would make the idle ratio noisy. */
const windowMs = 5000;

export function exposeProcess(metrics: Metrics, account = '/proc/self/io'): void {
  let since: EventLoopUtilization = { idle: 0, active: 0, utilization: 0 };
  let idle = 1;
  const idleShare = (): number => {
    const now = performance.eventLoopUtilization();
    if (now.idle + now.active - since.idle - since.active < windowMs) return idle;
    idle = 1 - performance.eventLoopUtilization(now, since).utilization;
    since = now;
    return idle;
  };
  const help = 'Fraction of time that the event loop was idle, from 0 to 1.';
  metrics.gaugeOf({ name: 'kafka_network_socketserver_networkprocessoravgidle_percent', help }, idleShare);
  metrics.gaugeOf({ name: 'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent', help }, idleShare);
  const file = openAccount(account);
  if (file === undefined) return;
  for (const kind of ['read', 'write'] as const) {
    const name = `kafka_server_kafkaserver_linux_disk_${kind}_bytes`;
    metrics.counterOf({ name, help: `Disk ${kind} bytes of this process, as counted by the kernel.` }, () =>
      diskBytes(file, kind),
    );
  }
}

/** The descriptors by path. They stay open, so that a scrape opens no file and works when descriptors have run out. */
const accounts = new Map<string, number>();

/** `/proc/self/io` exists only on some Linux kernels, and is unreadable for an executable with file capabilities. */
function openAccount(path: string): number | undefined {
  try {
    const file = accounts.get(path) ?? openSync(path, 'r');
    accounts.set(path, file);
    diskBytes(file, 'read');
    return file;
  } catch {
    return undefined;
  }
}

/** Returns the bytes read from or written to storage devices, excluding page cache hits. The read involves no disk. */
function diskBytes(file: number, kind: 'read' | 'write'): number {
  const buffer = Buffer.allocUnsafe(512);
  const text = buffer.toString('latin1', 0, readSync(file, buffer, 0, buffer.length, 0));
  return Number(new RegExp(`^${kind}_bytes: (\\d+)`, 'm').exec(text)?.[1] ?? 0);
}
