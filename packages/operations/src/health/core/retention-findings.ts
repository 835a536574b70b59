/** Reports the partitions whose retention a future timestamp blocks. */
import type { Finding } from '../../views/health.ts';
import { causes, finding } from './causes.ts';
import type { NodeReport } from './node-report.ts';

export function retentionFindings(reports: readonly NodeReport[]): Finding[] {
  // Each replica has its own segment boundaries. The highest one is last, and a deletion up to it frees all replicas.
  const segments = reports.flatMap(({ blockedRetentions = [] }) => blockedRetentions);
  const ascending = segments.toSorted((a, b) => a.nextOffset - b.nextOffset);
  const byPartition = new Map(ascending.map((one) => [`${one.topic}-${one.partition}`, one]));
  return Array.from(byPartition, ([name, { topic, partition, baseOffset, nextOffset, largestTimestamp }]) => {
    const problem =
      `The records of ${name} do not expire, because the segment with the offsets ${baseOffset} to ` +
      `${nextOffset - 1} has the future timestamp ${largestTimestamp}.`;
    const command = `tidelog topics delete-records ${topic}:${partition} --before ${nextOffset}`;
    const remedy = `${causes['retention-blocked'].advice} To delete all records of that segment, run "${command}".`;
    return finding('retention-blocked', problem, { remedy });
  });
}
