/** Counts the records that a share group has acquired. No Kafka API returns that, so it comes from health reports. */
import { partitionName, type Partition } from '@tidelog/client';
import { maxReportedItems, type NodeReport } from '../../health/core/node-report.ts';

export type ShareReport = Pick<NodeReport, 'nodeId' | 'sharePartitions'>;

interface TopicLeaders {
  readonly name: string;
  readonly partitions: readonly Pick<Partition, 'partition' | 'leaderId'>[];
}

/** Returns undefined unless the leader of every partition of the topic has reported its count. */
export function acquiredRecords(
  groupId: string,
  { name: topic, partitions }: TopicLeaders,
  reports: readonly ShareReport[],
): number | undefined {
  let sum = 0;
  for (const { partition, leaderId } of partitions) {
    const listed = reports.find(({ nodeId }) => nodeId === leaderId)?.sharePartitions;
    const name = partitionName({ topic, partition });
    const found = listed?.find((one) => one.groupId === groupId && one.partition === name);
    // A report omits idle share-partitions, so a missing entry normally means 0. If the report has reached its size
    // limit, it may also have omitted a busy one.
    if (found === undefined && (listed === undefined || listed.length >= maxReportedItems)) return undefined;
    sum += found?.acquired ?? 0;
  }
  return sum;
}
