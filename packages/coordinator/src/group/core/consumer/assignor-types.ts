/** The input and the result of a server-side partition assignor (KIP-848). */
import type { Uuid } from '@tidelog/base';
import type { Assignment } from '../modern/assignment.ts';

export interface AssignorMember {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly rackId: string | null;
  /** The IDs of the existing topics that the member subscribes to. */
  readonly topics: ReadonlySet<Uuid>;
  /** The member's previous target assignment. */
  readonly previous: Assignment;
}

export interface AssignorTopic {
  readonly topicId: Uuid;
  readonly partitionCount: number;
  /** Returns the racks that host a replica of the partition. */
  readonly racksOf: (partition: number) => ReadonlySet<string>;
}

export interface AssignorInput {
  readonly members: readonly AssignorMember[];
  readonly topics: ReadonlyMap<Uuid, AssignorTopic>;
}

export type TargetAssignment = ReadonlyMap<string, Assignment>;
