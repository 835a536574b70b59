/** The work that the balancer has to do, and the cause that a partition records for its reassignment. */
import { ReassignmentCause, type BalancerRecord, type ContentOf } from '../metadata-record.ts';
import type { PartitionImage } from './topics-image.ts';

export type BalancerIntentions = ContentOf<BalancerRecord>;

export const noIntentions: BalancerIntentions = {
  drainingBrokers: [],
  joiningBrokers: [],
  lostBrokers: [],
  isRebalanceRequested: false,
  replicationFactors: [],
  minInsyncReplicas: 0,
  cancellations: 0,
};

export function isReassigning(partition: Pick<PartitionImage, 'addingReplicas' | 'removingReplicas'>): boolean {
  return partition.addingReplicas.length > 0 || partition.removingReplicas.length > 0;
}

/** Returns true if the balancer is copying the partition to this broker, whose replica is not in sync yet. */
export function isBalancerCopying(partition: PartitionImage, brokerId: number): boolean {
  const { cause = ReassignmentCause.CLIENT, addingReplicas, isr } = partition;
  return cause !== ReassignmentCause.CLIENT && addingReplicas.includes(brokerId) && !isr.includes(brokerId);
}
