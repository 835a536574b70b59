/** Diagnoses redundancy that is lower than the number of controllers or replicas suggests. */
import { counted, failureDomains, rackOfHost, withRacksOfHosts } from '@tidelog/base';
import type { Finding } from '../../views/health.ts';
import { finding } from './causes.ts';
import type { NodeReport, Peer } from './node-report.ts';
import { numbered, someOf } from './phrases.ts';

/** A dedicated controller registers no rack, so it gets that of the brokers on its host, if they have only one. */
export function dedicatedControllers({ brokers, voters }: NodeReport): (Peer & { readonly rack: string | null })[] {
  const dedicated = voters.filter(({ id }) => !brokers.some((one) => one.id === id));
  const located = withRacksOfHosts(brokers);
  return dedicated.map((one) => ({ ...one, rack: rackOfHost(one.address.host, located) }));
}

export function redundancyFindings(report: NodeReport): Finding[] {
  const { brokers, voters, metadata } = report;
  const domains = failureDomains([...withRacksOfHosts(brokers), ...dedicatedControllers(report)]);
  const findings: Finding[] = [];
  const voterIds = voters.map(({ id }) => id);
  for (const [domain, ids] of Map.groupBy(voterIds, (id) => domains.get(id)?.find((one) => one !== `broker ${id}`))) {
    if (domain === undefined || 2 * ids.length < voters.length || brokers.length < 2) continue;
    const share = `${ids.length} of ${counted(voters.length, 'controller')} (${numbered('node', ids)})`;
    const problem = `If ${domain} fails, the metadata quorum loses its majority, because it runs ${share}.`;
    findings.push(finding('low-redundancy', problem));
  }
  const { concentrated, criticalDomain = 'a host', unreplicated } = metadata.partitions;
  if (concentrated !== undefined && concentrated.count > 0) {
    const { count, examples } = concentrated;
    const problem = `One failure, such as of ${criticalDomain}, would stop writes with acks=all`;
    const affected = `${counted(count, 'partition')} would fall below min.insync.replicas: ${someOf(examples, count)}`;
    findings.push(finding('low-redundancy', `${problem}. ${affected}.`));
  }
  if (unreplicated !== undefined && unreplicated.count > 0) {
    const problem = `There is only one replica of ${someOf(unreplicated.examples, unreplicated.count)}.`;
    const forAll = brokers.length >= 3 ? ', or "tidelog cluster grow" for all topics' : '';
    const remedy =
      'If these partitions must stay available while their broker is down, run ' +
      `"tidelog topics alter --replication-factor"${forAll}.`;
    findings.push({ ...finding('low-redundancy', problem, { remedy }), severity: 'info' });
  }
  return findings;
}
