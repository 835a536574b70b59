/** The dependencies that all share-partitions of a broker have in common. */
import type { SharePartitionKey, ShareStatePersister } from '@tidelog/coordinator';
import type { LogFields, Logger, RateLimitedLog, World } from '@tidelog/base';
import type { RemoteReads } from '../fetch/remote-reads.ts';
import type { Replica } from '../replication/replica.ts';
import type { Replicas } from '../replication/replicas.ts';
import type { Now } from './core/share-partition-core.ts';
import type { WaitingLimit } from './core/waiting-limit.ts';
import type { IndexedBatchCache } from './indexed-batch-cache.ts';
import type { ShareMetrics } from './share-metrics.ts';

export interface ShareDeps {
  readonly world: World;
  readonly logger: Logger;
  readonly log: RateLimitedLog;
  readonly metrics: ShareMetrics;
  readonly replicas: Replicas;
  readonly remoteReads: RemoteReads;
  readonly waitingLimit: WaitingLimit;
  readonly indexedBatches: IndexedBatchCache;
  readonly persister: ShareStatePersister;
}

/** Returns the log fields that identify a share-partition. */
export function fieldsOf({ key, replica }: { readonly key: SharePartitionKey; readonly replica: Replica }): LogFields {
  return { group: key.groupId, topic: replica.topic, partition: key.partition };
}

export function nowOf({ world: { clock } }: Pick<ShareDeps, 'world'>): Now {
  return { monotonic: clock.monotonic(), wall: clock.wall() };
}
