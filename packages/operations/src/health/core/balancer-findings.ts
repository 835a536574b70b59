/** Reports the balancer's waits and work, and the brokers that have no replicas. */
import { uncordonCommand, waitProblem, workText } from '../../balancer/core/balancer-text.ts';
import type { BalancerView, BalancerWait } from '../../views/balancer.ts';
import type { Finding } from '../../views/health.ts';
import { finding } from './causes.ts';
import { newestReport, type Examination } from './examination.ts';

export function balancerFindings(examination: Examination): Finding[] {
  const { balancer } = examination;
  const emptyBrokers = newestReport(examination)?.metadata.emptyBrokers ?? [];
  const ofEmptyBrokers = emptyBrokers.map((nodeId) => emptyBrokerFinding(nodeId, balancer));
  if (balancer === undefined) return ofEmptyBrokers;
  const { mode, waits, totals, drainedBrokers } = balancer;
  const paused = finding(
    'balancer-paused',
    'The balancer is paused, so it moves no replicas, not even those of a lost broker.',
  );
  return [
    ...(mode === 'paused' ? [paused] : []),
    ...waits.flatMap(waitFindings),
    ...totals.map((work) =>
      finding('balancer-active', `The balancer moves replicas (${work.cause}): ${workText(work)}.`),
    ),
    ...drainedBrokers.map(drainedBrokerFinding),
    ...ofEmptyBrokers,
  ];
}

/** A drained broker that is down has probably been removed on purpose, so the advice to start it would mislead. */
export function withDrainAdvice(found: Finding, examination: Examination): Finding {
  const { balancer, reports } = examination;
  const { cause, nodeId = -1 } = found;
  const isUnfenced = newestReport(examination)?.brokers.some(({ id, isFenced }) => id === nodeId && !isFenced) === true;
  const isRunning = isUnfenced || reports.some((report) => report.nodeId === nodeId);
  const isDown = cause === 'node-down' || (cause === 'node-unresponsive' && !isRunning);
  const isController = reports.some(({ voters }) => voters.some(({ id }) => id === nodeId));
  if (!isDown || isController || balancer?.drainedBrokers.includes(nodeId) !== true) return found;
  return {
    ...found,
    remedy: `It is drained. If you have removed it, run "tidelog cluster unregister --id ${nodeId}".`,
  };
}

function waitFindings(wait: BalancerWait): Finding[] {
  const { cause, obstacle, command, needsOperator } = wait;
  // A pause has its own note. A rebalance waits for a minute after every new broker's start, which is no news.
  if (obstacle === 'paused' || (cause === 'rebalance' && !needsOperator)) return [];
  const problem = `The balancer waits (${cause}). ${waitProblem(wait)}`;
  const remedy = needsOperator
    ? `Unless you can remove the obstacle, run "${command}".`
    : `If you do not want to wait, run "${command}".`;
  return [finding(needsOperator ? 'balancer-blocked' : 'balancer-active', problem, command === '' ? {} : { remedy })];
}

function drainedBrokerFinding(nodeId: number): Finding {
  const remedy =
    `To remove it, stop it and run "tidelog cluster unregister --id ${nodeId}". ` +
    `To use it again, run "${uncordonCommand(nodeId)}" and "tidelog balancer rebalance".`;
  return finding('drained-broker', `Broker ${nodeId} is drained: it has no replicas and gets none.`, {
    nodeId,
    remedy,
  });
}

function emptyBrokerFinding(nodeId: number, balancer: BalancerView | undefined): Finding {
  const problem = `Broker ${nodeId} has no replicas, so it takes no load off the other brokers.`;
  const isJoining = balancer?.mode === 'auto' && balancer.joiningBrokers.includes(nodeId);
  const remedy = 'The balancer moves replicas to it once all brokers have been running for a minute.';
  return finding('empty-broker', problem, { nodeId, ...(isJoining && { remedy }) });
}
