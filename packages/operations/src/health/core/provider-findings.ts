/** Diagnoses the identity provider. Failed authentication between nodes otherwise looks like a network fault. */
import type { Finding } from '../../views/health.ts';
import { causes, finding, type Cause } from './causes.ts';
import type { NodeReport } from './node-report.ts';

const networkCauses: readonly string[] = ['network-partition', 'replication-stalled'] satisfies Cause[];

/** Returns true if a node cannot use the provider for its connections with other nodes. */
export function isProviderBlockingLinks(reports: readonly NodeReport[]): boolean {
  return reports.some(({ providerFailures }) => providerFailures?.some((one) => one.isBetweenNodes));
}

/** Adds the nodes' failed requests to the provider, and removes the advice to check the network that they explain. */
export function withProviderFindings(reports: readonly NodeReport[], ofNodes: readonly Finding[]): Finding[] {
  const found = reports.flatMap(({ nodeId, providerFailures = [] }) =>
    Array.from(new Set(providerFailures.map(({ message }) => message)), (message) =>
      finding('identity-provider', `Node ${nodeId} cannot use the identity provider: ${message}.`, { nodeId }),
    ),
  );
  if (!isProviderBlockingLinks(reports)) return [...found, ...ofNodes];
  const remedy = causes['identity-provider'].advice;
  const others = ofNodes.filter(({ cause }) => !networkCauses.includes(cause));
  return [...found, ...others.map((one) => (one.cause === 'no-quorum' ? { ...one, remedy } : one))];
}
