/** Diagnoses redundancy that is lower than the number of controllers or replicas suggests. */
import { counted, failureDomains, rackOfHost, withRacksOfHosts } from '@tidelog/base';
import { shellArgument } from '@tidelog/base/shell-word';
import type { Finding } from '../../views/health.ts';
import { finding } from './causes.ts';
import type { NodeReport, Peer } from './node-report.ts';
import { joined, numbered, someOf } from './phrases.ts';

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
  const { concentrated, criticalDomain = 'a host' } = metadata.partitions;
  if (concentrated !== undefined && concentrated.count > 0) {
    const { count, examples } = concentrated;
    const problem = `One failure, such as of ${criticalDomain}, would stop writes with acks=all`;
    const affected = `${counted(count, 'partition')} would fall below min.insync.replicas: ${someOf(examples, count)}`;
    findings.push(finding('low-redundancy', `${problem}. ${affected}.`));
  }
  return [...findings, ...unreplicatedFindings(report)];
}

function unreplicatedFindings({ brokers, metadata }: NodeReport): Finding[] {
  const { count = 0, names = [] } = metadata.partitions.unreplicatedTopics ?? {};
  if (count === 0 || metadata.settings['default.replication.factor'] === 1) return [];
  const listed = joined(count > names.length ? [...names, `${count - names.length} more`] : names);
  const problem = `One lost disk would destroy records of ${counted(count, 'topic')} with only one replica: ${listed}.`;
  const topics = shellArgument(names.join('|'), '--topic');
  const command = `tidelog topics alter ${topics} --replication-factor ${Math.min(3, brokers.length)}`;
  const forAll = brokers.length >= 3 ? ', or "tidelog cluster grow" for all topics, including the internal ones' : '';
  const remedy = `Run "${command}"${forAll}. If one replica is enough, set default.replication.factor=1 on every node.`;
  return [finding('low-redundancy', problem, { remedy })];
}
