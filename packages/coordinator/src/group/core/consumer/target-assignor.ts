/**
 * The server-side assignors of KIP-848. Each one is a pure, deterministic function from members and topics to a target
 * assignment.
 *
 *    uniform  (default) balances partition counts to within one and keeps existing assignments where possible
 *    range    assigns each member a contiguous range per topic. Topics with equal partition counts get the same
 *             ranges, so one member sees both sides of a join on co-partitioned topics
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
