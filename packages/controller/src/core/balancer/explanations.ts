/** The texts that explain why a move waits. The log, the CLI, `doctor` and the console all show them. */
import type { Millis } from '@tidelog/base';
import { exactDurationText } from '@tidelog/base/format';
import type { Blocked, FillingDisk } from '@tidelog/metadata/planner';
import type { DescribeBalancer, MoveCause, Obstacle, ResponseOf } from '@tidelog/protocol';

export type ExplainedWait = Readonly<ResponseOf<typeof DescribeBalancer>['waits'][number]>;

export interface Explanation {
  readonly obstacle: Obstacle;
  readonly message: string;
  readonly command: string;
  readonly needsOperator: boolean;
}

export const paused: Explanation = {
  obstacle: 'paused',
  message: 'The balancer is paused (balancer.mode), so it starts no move and copies no records.',
  command: 'tidelog balancer resume',
  needsOperator: true,
};

export const settling: Explanation = {
  obstacle: 'settling',
  message: 'A broker or controller has just started or stopped. The moves start after a minute without such a change.',
  command: '',
  needsOperator: false,
};

export function unavailable(brokerIds: readonly number[]): Explanation {
  const message = `${subject(brokerIds)} offline or demoted. Repair a broker that will return, and drain any other.`;
  return { obstacle: 'broker-unavailable', message, command: drain(brokerIds), needsOperator: true };
}

export function restarting(brokerIds: readonly number[]): Explanation {
  const message = `${subject(brokerIds)} offline or demoted, so far for less than a minute. The moves wait.`;
  return { obstacle: 'broker-unavailable', message, command: '', needsOperator: false };
}

export function clientReassignment({ isStuck }: { readonly isStuck: boolean }): Explanation {
  const message = isStuck
    ? 'A client is reassigning these partitions, which makes no progress. The balancer does not change that ' +
      'reassignment, so repair its brokers or cancel it with "tidelog reassign cancel".'
    : 'A client is reassigning these partitions. The balancer continues with them afterward.';
  return { obstacle: 'reassignment', message, command: '', needsOperator: isStuck };
}

export function replacementDisabled(offline: readonly number[]): Explanation {
  const message =
    `${subject(offline)} offline, and balancer.mode or replace.lost.replicas.after.ms disables the replacement of ` +
    'lost replicas. Drain a broker that will not return.';
  return { obstacle: 'broker-unavailable', message, command: drain(offline), needsOperator: true };
}

export function severalOffline(offline: readonly number[]): Explanation {
  const message =
    `${subject(offline)} offline. That suggests the outage of a host or zone, so their replicas are not replaced ` +
    'automatically. Drain the brokers that will not return.';
  return { obstacle: 'broker-unavailable', message, command: drain(offline), needsOperator: true };
}

export function replacementDelay(offline: readonly number[], delayMs: Millis): Explanation {
  const message =
    `${subject(offline)} offline. Its replicas count as lost when no broker or controller has started or stopped for ` +
    `${exactDurationText(delayMs)} (replace.lost.replicas.after.ms). If it will not return, drain it to start earlier.`;
  return { obstacle: 'settling', message, command: drain(offline), needsOperator: false };
}

export interface WaitFacts {
  /** The value of balancer.throttled.rate. */
  readonly bytesPerSecond: number;
  readonly mayBeRestarting: (brokerId: number) => boolean;
}

/** Explains an obstacle of single partitions, or of a volume that cannot shed replicas. */
export function blocked(cause: MoveCause, { obstacle, brokerId = -1, disk }: Blocked, facts: WaitFacts): Explanation {
  if (obstacle === 'paused') return paused;
  if (obstacle === 'broker-unavailable' && facts.mayBeRestarting(brokerId)) return restarting([brokerId]);
  const command = obstacle === 'racks' || obstacle === 'broker-unavailable' ? drain([brokerId]) : '';
  const message = disk === undefined ? messageOf(cause, { obstacle, brokerId }, facts) : fillingDisk(brokerId, disk);
  return { obstacle, needsOperator: obstacle !== 'settling', command, message };
}

function messageOf(cause: MoveCause, { obstacle, brokerId }: Blocked, { bytesPerSecond }: WaitFacts): string {
  switch (obstacle) {
    case 'too-few-brokers':
      return cause === 'lost-broker'
        ? `No other broker can take the replicas of broker ${brokerId}. Start it, or add a broker.`
        : 'All eligible brokers already have these partitions. Add a broker, or lower the replication factor.';
    case 'racks':
      return (
        `Moving the replicas of broker ${brokerId} would reduce their racks. Start it, or add a broker to its rack. ` +
        'A drain accepts fewer racks.'
      );
    case 'broker-unavailable':
      return (
        `These partitions need broker ${brokerId}, which is offline, demoted or without a working log directory. ` +
        'Repair it, or drain it if it will not return.'
      );
    case 'settling':
      return `Broker ${brokerId} has yet to free the space of its deleted logs (file.delete.delay.ms).`;
    case 'replica-limit':
      return `Broker ${brokerId} has the maximum number of replicas. Raise its memory or add a broker.`;
    case 'no-leader':
      return 'These partitions have no leader to copy from, so they keep their replicas. Start one of their brokers.';
    case 'stalled':
      return (
        `The new replicas on broker ${brokerId} have not come closer to their leaders for a minute. If producers ` +
        `write more than the limit of ${bytesPerSecond} bytes per second, raise balancer.throttled.rate. Otherwise ` +
        "check that broker's log."
      );
    default:
      return (
        `The disks of broker ${brokerId} are too full for more replicas. Free disk space, add a broker, or raise ` +
        'balancer.max.disk.usage.percent' +
        (cause === 'rebalance' ? ', below which a rebalance keeps a margin of 10 points.' : '.')
      );
  }
}

function fillingDisk(brokerId: number, { filledBy, hasSpareDirectory, isHeldByRack }: FillingDisk): string {
  const problem =
    filledBy === 'other-files'
      ? "mostly with other programs' files or stray directories, so moving its replicas would not help. Remove those " +
        'files, or add disk space.'
      : 'mostly with replicas, and none can move. Other brokers have those partitions, are in the wrong rack, lack ' +
        'space or store as much, or the assignments are manual. Remove any other files, add disk space or a broker, ' +
        'or lower the retention.';
  const move = `tidelog disks move <topic> --broker ${brokerId} --to <path>`;
  const sentences = [`A disk of broker ${brokerId} is filling, ${problem}`];
  if (hasSpareDirectory) sentences.push(`Another log directory of the broker has space, which "${move}" can use.`);
  if (isHeldByRack && filledBy === 'replicas') {
    sentences.push(
      'The broker is alone on its host or in its rack, so it keeps the replicas that give their partitions ' +
        `redundancy. To move them anyway, run "${drain([brokerId])}".`,
    );
  }
  return sentences.join(' ');
}

function subject(brokerIds: readonly number[]): string {
  return brokerIds.length === 1 ? `Broker ${brokerIds.join()} is` : `Brokers ${brokerIds.join(', ')} are`;
}

function drain(brokerIds: readonly number[]): string {
  return `tidelog balancer drain ${brokerIds.join(' ')}`;
}
