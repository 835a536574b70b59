/** Classifies a partition by the state of its leader and its ISR. */
import type { Partition } from '@tidelog/client';

export const isOffline = ({ leaderId }: Partition): boolean => leaderId < 0;

export const isUnderReplicated = ({ inSyncReplicas, replicas }: Partition): boolean =>
  inSyncReplicas.length < replicas.length;
