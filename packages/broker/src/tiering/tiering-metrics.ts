/** Kafka's gauges for tiered storage. They come from the local logs and the metadata, so they work during an outage. */
import type { Labels, Metrics } from '@tidelog/core';
import type { PartitionLog } from '@tidelog/log';
import type { Replica } from '../replication/replica.ts';
import { maxTopicSeries } from '../topic-metrics.ts';

const gauges: readonly (readonly [name: string, help: string, read: (log: PartitionLog) => number])[] = [
  ['remotecopylagbytes', 'Bytes in sealed segments that are not uploaded yet.', (log) => lagOf(log).bytes],
  ['remotecopylagsegments', 'Sealed segments that are not uploaded yet.', (log) => lagOf(log).segments],
  ['remotelogsizebytes', 'Bytes of record batches in remote storage.', (log) => log.tier.remote?.sizeInBytes ?? 0],
];

/** Each gauge covers the tiered partitions that this broker leads, by topic and as an unlabeled total. */
export function exposeTiering(metrics: Metrics, replicas: () => Iterable<Replica>): void {
  for (const [name, help, read] of gauges) {
    metrics.gaugeOf({ name: `kafka_server_brokertopicmetrics_${name}`, help, labels: ['topic'] }, () => {
      const byTopic = new Map<string, number>();
      let total = 0;
      for (const { role, log, topic } of replicas()) {
        if (role !== 'leader' || log?.config.remoteStorageEnable !== true) continue;
        const value = read(log);
        total += value;
        if (byTopic.has(topic) || byTopic.size < maxTopicSeries) byTopic.set(topic, (byTopic.get(topic) ?? 0) + value);
      }
      return [[{}, total], ...Array.from(byTopic, ([topic, value]): [Labels, number] => [{ topic }, value])];
    });
  }
}

function lagOf(log: PartitionLog): { readonly segments: number; readonly bytes: number } {
  return log.config.remoteLogCopyDisable ? { segments: 0, bytes: 0 } : log.tier.lag();
}
