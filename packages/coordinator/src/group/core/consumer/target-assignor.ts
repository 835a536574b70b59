/**
 * The server-side assignors of KIP-848: from members and topics to a target assignment. Pure and deterministic.
 *
 *   uniform  every member gets as many partitions as any other, give or take one, and keeps what it has (the default)
 *   range    of each topic every member gets a consecutive range, the same for topics with as many partitions: joins
 *            of co-partitioned topics find both sides at one member
 */
import type { AssignorInput, TargetAssignment } from './assignor-types.ts';
import { assignRange } from './range-assignor.ts';
import { assignUniform } from './uniform-assignor.ts';

const assignors: ReadonlyMap<string, (input: AssignorInput) => TargetAssignment> = new Map([
  ['uniform', assignUniform],
  ['range', assignRange],
]);

export function assign(assignor: string, input: AssignorInput): TargetAssignment {
  return (assignors.get(assignor) ?? assignUniform)(input);
}
