/** Diagnoses settings in the nodes' configuration files that a dynamic default hides. */
import type { Finding } from '../../views/health.ts';
import { finding } from './causes.ts';
import type { NodeReport } from './node-report.ts';
import { numbered } from './phrases.ts';

export function hiddenSettingFindings(reports: readonly NodeReport[]): Finding[] {
  const hidden = reports.flatMap(({ nodeId, metadata, brokers }) =>
    (metadata.hiddenSettings ?? []).map((one) => ({ ...one, nodeId, brokerCount: brokers.length })),
  );
  return [...Map.groupBy(hidden, (one) => `${one.staticKey}=${one.staticValue}`)].flatMap(([ignored, same]) =>
    same.slice(0, 1).map(({ key, value, command, brokerCount }) => {
      const nodes = numbered(
        'node',
        same.map(({ nodeId }) => nodeId),
      );
      const problem = `The dynamic default ${key}=${value} overrides ${ignored} in the configuration of ${nodes}.`;
      // A cluster stores this default at its first start, so one that has grown from a single node still has 1.
      if (key === 'min.insync.replicas' && value === '1' && brokerCount > 2) {
        const risk = 'A write with acks=all can succeed with one replica, whose failure then stops the partition.';
        const remedy = `If the cluster was a single node, run "tidelog cluster grow". Otherwise run "${command}".`;
        return finding('low-redundancy', `${problem} ${risk}`, { remedy });
      }
      return finding('setting-overridden', problem, { remedy: `To use the configured value, run "${command}".` });
    }),
  );
}
