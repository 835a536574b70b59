/** Describes the balancer's work and waits in the same words for `doctor` and the other commands. */
import { bytesText, counted, partitionName } from '@tidelog/base';
import { someOf } from '../../health/core/phrases.ts';
import type { BalancerWait, BalancerWork } from '../../views/balancer.ts';

export function workText({ partitions, inProgress, bytes }: Omit<BalancerWork, 'cause'>): string {
  return `${counted(partitions, 'partition')} remaining, ${inProgress} in progress, ${bytesText(bytes)} to copy`;
}

/** Returns the wait's message and its first partitions, without the command. */
export function waitProblem({ message, partitions, partitionCount }: BalancerWait): string {
  const names = partitions.map(partitionName);
  return names.length === 0 ? message : `${message} Affected: ${someOf(names, partitionCount)}.`;
}

export function waitText(wait: BalancerWait): string {
  const { cause, obstacle, command } = wait;
  return `${cause} [${obstacle}]: ${waitProblem(wait)}${command === '' ? '' : ` Run: ${command}`}`;
}

/** Returns the command that lets a drained broker receive replicas again. */
export function uncordonCommand(brokerId: number): string {
  return `tidelog balancer cancel --drain ${brokerId}`;
}
