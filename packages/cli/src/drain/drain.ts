/** Drains brokers before they are decommissioned, and cancels a drain. */
import type { Kafka } from '@tidelog/client';
import { uncordonCommand, type BalancerStatus } from '@tidelog/operations';
import { printOutcome, runIntention, type IntentionFlags } from '../balancer/run-intention.ts';
import { describeCluster } from '../support/admin.ts';
import type { CommonFlags } from '../support/common-options.ts';
import { printDone } from '../support/output.ts';
import { cordonedKey } from './cordon.ts';

export async function drain(kafka: Kafka, ids: readonly number[], flags: IntentionFlags): Promise<void> {
  // Removing the cordon cancels a drain. An unregistered broker has no cordon.
  const wasCanceled = async ({ drainedBrokers }: BalancerStatus): Promise<boolean> => {
    const { brokers } = await describeCluster(kafka);
    return brokers.some(({ nodeId }) => ids.includes(nodeId) && !drainedBrokers.includes(nodeId));
  };
  const outcome = await runIntention(kafka, flags, {
    request: { drainBrokers: [...ids] },
    causes: ['drain'],
    isPending: ({ drainingBrokers }) => ids.some((id) => drainingBrokers.includes(id)),
    wasCanceled,
  });
  if (outcome === undefined) return;
  const next = outcome.state === 'completed' ? await nextSteps(kafka, ids) : [];
  const result = { brokers: ids, ...outcome, next };
  printOutcome(result, next, flags);
}

/** Removes the brokers' cordons, which ends their drains and lets them receive replicas again. */
export async function cancelDrain(kafka: Kafka, ids: readonly number[], flags: CommonFlags): Promise<void> {
  await kafka.admin.incrementalAlterConfigs(
    ids.map((id) => ({ resource: { broker: id }, configs: { [cordonedKey]: null } })),
  );
  const subject = ids.length === 1 ? 'Broker' : 'Brokers';
  const advice = 'To move replicas back, run "tidelog balancer rebalance".';
  printDone(`${subject} ${ids.join(', ')} can receive replicas again. ${advice}`, flags);
}

/** Returns the instructions for finishing the decommissioning. */
async function nextSteps(kafka: Kafka, drained: readonly number[]): Promise<string[]> {
  const { voters, isStatic } = await quorumOf(kafka);
  const { brokers } = await describeCluster(kafka);
  return drained.flatMap((id) => {
    if (!brokers.some(({ nodeId }) => nodeId === id)) return `Broker ${id} has no replicas left, and is unregistered.`;
    const directoryId = voters.get(id);
    const voter = `--controller-id ${id} --controller-directory-id ${directoryId}`;
    const remove = `tidelog cluster quorum remove-controller ${voter}`;
    const isStaticVoter = isStatic && directoryId !== undefined;
    return [
      `Broker ${id} has no replicas left and is cordoned, so it will not be assigned new ones.`,
      ...(isStaticVoter ? ['It is listed in controller.quorum.voters, so stopping it takes one voter offline.'] : []),
      'To decommission it, stop it and run:',
      ...(directoryId === undefined || isStatic ? [] : [`  ${remove}`]),
      `  tidelog cluster unregister --id ${id}`,
      'To use it again instead, run:',
      `  ${uncordonCommand(id)}`,
      '  tidelog balancer rebalance',
    ];
  });
}

interface Quorum {
  /** The directory ID of each voter, by node ID. */
  readonly voters: ReadonlyMap<number, string>;
  /** True for a static quorum (kraft.version 0), whose voters are set by controller.quorum.voters. */
  readonly isStatic: boolean;
}

async function quorumOf({ admin }: Kafka): Promise<Quorum> {
  const { voters } = await admin.describeMetadataQuorum();
  const features = await admin.describeFeatures();
  return {
    voters: new Map(voters.map(({ nodeId, directoryId }) => [nodeId, directoryId])),
    isStatic: (features['kraft.version']?.level ?? 0) === 0,
  };
}
