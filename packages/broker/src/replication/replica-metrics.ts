/**
 * Kafka's ReplicaManager gauges, computed when metrics are scraped. A broker can have ten thousand replicas, so all
 * gauges share the result of one pass over them. That result is cached briefly, because a scrape spans several event
 * loop iterations.
 */
import type { Metrics, Timers } from '@tidelog/base';
import type { Replica } from './replica.ts';

interface Tally {
  leaders: number;
  offline: number;
  underReplicated: number;
  underMinIsr: number;
  atMinIsr: number;
  maxLag: number;
}

const keptMs = 250;

export function exposeReplicas(
  metrics: Metrics,
  replicas: Iterable<Replica> & { readonly size: number },
  timers: Timers,
): void {
  let known: Tally | undefined;
  const tally = (): Tally => {
    if (known === undefined) timers.after(keptMs, () => (known = undefined));
    return (known ??= tallyOf(replicas));
  };
  const gauges: readonly (readonly [name: string, help: string, read: () => number])[] = [
    ['partitioncount', 'Replicas on this broker.', () => replicas.size],
    ['leadercount', 'Partitions that this broker leads.', () => tally().leaders],
    ['offlinereplicacount', 'Replicas on this broker whose log is offline.', () => tally().offline],
    [
      'underreplicatedpartitions',
      'Partitions led by this broker that have replicas outside the ISR.',
      () => tally().underReplicated,
    ],
    [
      'underminisrpartitioncount',
      'Partitions led by this broker whose ISR is smaller than min.insync.replicas.',
      () => tally().underMinIsr,
    ],
    [
      'atminisrpartitioncount',
      'Partitions led by this broker whose ISR size equals min.insync.replicas.',
      () => tally().atMinIsr,
    ],
  ];
  for (const [name, help, read] of gauges) metrics.gaugeOf({ name: `kafka_server_replicamanager_${name}`, help }, read);
  metrics.gaugeOf(
    {
      name: 'kafka_server_replicafetchermanager_maxlag',
      help: "Largest lag of any follower on this broker behind the leader's high watermark, in records.",
      labels: ['clientId'],
    },
    () => [[{ clientId: 'Replica' }, tally().maxLag]],
  );
}

function tallyOf(replicas: Iterable<Replica>): Tally {
  const tally = { leaders: 0, offline: 0, underReplicated: 0, underMinIsr: 0, atMinIsr: 0, maxLag: 0 };
  for (const replica of replicas) {
    if (replica.log === undefined) tally.offline++;
    const { leader } = replica.core;
    if (leader === undefined) {
      tally.maxLag = Math.max(tally.maxLag, replica.lag);
      continue;
    }
    tally.leaders++;
    const inSync = leader.inSync.committed.length;
    if (leader.isUnderReplicated) tally.underReplicated++;
    if (!leader.hasEnoughReplicas) tally.underMinIsr++;
    if (inSync === leader.effectiveMinInsyncReplicas) tally.atMinIsr++;
  }
  return tally;
}
