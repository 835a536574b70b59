/** The dependencies shared by the handlers of the transaction APIs. */
import type {
  GroupCoordinator,
  PartitionMarkers,
  TransactionCoordinator,
  TransactionVerifier,
} from '@tidelog/coordinator';
import type { World } from '@tidelog/base';
import type { Authorizer } from '@tidelog/security';
import type { Replicas } from '../../replication/replicas.ts';
import type { TopicCreation, TopicSpec } from '../../topics/topic-creation.ts';

export interface TransactionDeps {
  readonly world: Pick<World, 'clock' | 'timers'>;
  readonly transactions: TransactionCoordinator;
  readonly groups: GroupCoordinator;
  readonly verifier: TransactionVerifier;
  readonly markers: PartitionMarkers;
  readonly replicas: Replicas;
  readonly topicCreation: TopicCreation;
  /** The spec with which to create `__consumer_offsets` if that topic does not exist yet. */
  readonly offsetsTopic: TopicSpec;
  readonly authorizer: Authorizer;
}
