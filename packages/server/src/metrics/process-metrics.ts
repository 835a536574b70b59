/**
 * What Kafka tells of its threads and of the kernel's account of its process. One loop does the work of network threads
 * and request handlers here, so both are as idle as the loop is.
 */
import { readFileSync } from 'node:fs';
import { performance, type EventLoopUtilization } from 'node:perf_hooks';
import type { Metrics } from '@tidelog/core';

/** An idle share of less time than this would jump about. */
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
  const help = 'The share of time in which the event loop had nothing to do, from 0 to 1.';
  metrics.gaugeOf({ name: 'kafka_network_socketserver_networkprocessoravgidle_percent', help }, idleShare);
  metrics.gaugeOf({ name: 'kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent', help }, idleShare);
  if (!isReadable(account)) return;
  for (const kind of ['read', 'write'] as const) {
    const name = `kafka_server_kafkaserver_linux_disk_${kind}_bytes`;
    metrics.counterOf({ name, help: `Bytes that the kernel had to ${kind} for this process.` }, () =>
      diskBytes(account, kind),
    );
  }
}

/** Only Linux keeps the account, not each of its kernels, and not for a program that has capabilities of its own. */
function isReadable(account: string): boolean {
  try {
    readFileSync(account);
    return true;
  } catch {
    return false;
  }
}

/** What came from and went to disks, not to page caches. */
function diskBytes(account: string, kind: 'read' | 'write'): number {
  const text = readFileSync(account, 'latin1');
  return Number(new RegExp(`^${kind}_bytes: (\\d+)`, 'm').exec(text)?.[1] ?? 0);
}
