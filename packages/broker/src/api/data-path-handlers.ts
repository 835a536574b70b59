/** The handlers through which records flow, bound to what they stand on; the broker adds them to its list. */
import type { Metrics, World } from '@tidelog/core';
import type { LogStore } from '@tidelog/log';
import type { Authorizer, ClientQuotas } from '@tidelog/metadata';
import { bind, type BoundHandler } from '@tidelog/net';
import { FollowerConnections } from '../fetch/follower-connections.ts';
import { SessionCache } from '../fetch/session-cache.ts';
import type { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts';
import type { TransactionGate } from '../coordinator/transaction/transaction-gate.ts';
import type { ProducerIds } from '../producer-ids.ts';
import type { Replicas } from '../replication/replicas.ts';
import { deleteRecords } from './delete-records.ts';
import { describeLogDirs } from './describe-log-dirs.ts';
import { describeProducers } from './describe-producers.ts';
import { fetch } from './fetch.ts';
import { initProducerId } from './init-producer-id.ts';
import { listOffsets } from './list-offsets.ts';
import { offsetForLeaderEpoch } from './offset-for-leader-epoch.ts';
import { produce } from './produce.ts';

export interface DataPathDeps {
  readonly world: World;
  readonly metrics: Metrics;
  readonly store: LogStore;
  readonly replicas: Replicas;
  readonly authorizer: Authorizer;
  readonly quotas: ClientQuotas;
  readonly producerIds: ProducerIds;
  readonly nodeId: number;
  /** fetch.max.bytes */
  readonly fetchMaxBytes: number;
  /** max.incremental.fetch.session.cache.slots */
  readonly fetchSessionSlots: number;
  readonly rackAwareReads: boolean;
  readonly transactions: TransactionCoordinator;
  readonly gate: TransactionGate;
}

export function dataPathHandlers(deps: DataPathDeps): BoundHandler[] {
  const { world, metrics, replicas, authorizer, quotas, transactions, gate } = deps;
  const sessions = new SessionCache(deps.fetchSessionSlots, world.random);
  exposeSessions(metrics, sessions);
  const { topicMetrics } = replicas;
  return [
    bind(produce, { replicas, authorizer, quotas, metrics: topicMetrics, gate }),
    bind(fetch, { ...deps, sessions, followers: new FollowerConnections(), metrics: topicMetrics }),
    bind(listOffsets, deps),
    bind(offsetForLeaderEpoch, deps),
    bind(deleteRecords, deps),
    bind(describeProducers, deps),
    bind(describeLogDirs, deps),
    bind(initProducerId, { producerIds: deps.producerIds, authorizer, transactions }),
  ];
}

function exposeSessions(metrics: Metrics, sessions: SessionCache): void {
  const gauges: readonly (readonly [name: string, help: string, read: () => number])[] = [
    ['numincrementalfetchsessions', 'Fetch sessions in the cache.', () => sessions.size],
    ['numincrementalfetchpartitionscached', 'Partitions in all fetch sessions.', () => sessions.partitions],
    ['incrementalfetchsessionevictions', 'Fetch sessions that lost their slot.', () => sessions.evictions],
  ];
  for (const [name, help, read] of gauges) {
    metrics.gaugeOf({ name: `kafka_server_fetchsessioncache_${name}`, help }, read);
  }
}
