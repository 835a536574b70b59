/** The input and the result of a server-side partition assignor (KIP-848). */
import type { Uuid } from '@tidelog/core';
import type { Assignment } from './assignment.ts';

export interface AssignorMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  /** Ids of the subscribed topics that exist. */
  readonly topics: ReadonlySet<Uuid>;
  /** The target it had. */
  readonly previous: Assignment;
}

export interface AssignorTopic {
  readonly topicId: Uuid;
  readonly partitionCount: number;
  /** Racks with a replica of the partition. */
  readonly racksOf: (partition: number) => ReadonlySet<string>;
}

export interface AssignorInput {
  readonly members: readonly AssignorMember[];
  readonly topics: ReadonlyMap<Uuid, AssignorTopic>;
}

export type TargetAssignment = ReadonlyMap<string, Assignment>;
