/**
 * Chooses a seed's consumer groups and the brokers' group settings. Sessions are short, so that members expire and
 * rejoin many times per run.
 *
 * The rebalance timeout is longer than the session timeout. A member therefore keeps its partitions for as long as its
 * session is alive, unless it takes too long to revoke partitions.
 */
import type { Millis, SeededRandom } from '@tidelog/base';

/** A member's rebalance protocol: classic with eager or cooperative rebalancing, or the consumer protocol (KIP-848). */
export type MemberKind = 'eager' | 'cooperative' | 'consumer';

/** A group's rebalance protocol. A `mixed` group migrates back and forth between the classic and consumer protocols. */
export type GroupKind = MemberKind | 'mixed';

export const sessionTimeoutMs: Millis = 6000;
export const rebalanceTimeoutMs: Millis = 9000;
export const heartbeatMs: Millis = 1000;

/** The topic that all groups consume. */
export const sharedTopic = 'shared';
export const maxPartitions = 6;
export const coordinatorPartitions = 2;

const kinds: readonly GroupKind[] = ['eager', 'cooperative', 'consumer', 'mixed'];

/** Chooses one or two groups for a third of the seeds, and none for the rest. */
export function pickGroups(random: SeededRandom): readonly GroupKind[] {
  if (random.next() >= 1 / 3) return [];
  const first = random.below(kinds.length);
  const step = random.below(kinds.length);
  const both = step === 0 ? [kinds[first]] : [kinds[first], kinds[(first + step) % kinds.length]];
  return both.filter((kind) => kind !== undefined);
}

/** Returns the additional broker settings for runs with consumer groups. */
export function groupProperties(): Readonly<Record<string, string>> {
  const session = String(sessionTimeoutMs);
  const heartbeat = String(heartbeatMs);
  return {
    // Makes committed offsets as durable as records with replication factor 3.
    'min.insync.replicas': '2',
    'log.cleaner.backoff.ms': '1000',
    'group.min.session.timeout.ms': session,
    'group.initial.rebalance.delay.ms': '500',
    'group.consumer.min.session.timeout.ms': session,
    'group.consumer.session.timeout.ms': session,
    'group.consumer.min.heartbeat.interval.ms': heartbeat,
    'group.consumer.heartbeat.interval.ms': heartbeat,
  };
}
