/** Validates manual replica assignments. */
import { ErrorCode } from '@tidelog/protocol';
import type { DecisionContext } from './decision.ts';
import { hasDuplicates } from './lists.ts';
import { rejection, type MaybeRejection } from './rejection.ts';

/**
 * Returns INVALID_REPLICA_ASSIGNMENT unless the brokers are registered and distinct, and their number equals
 * `replicationFactor`.
 */
export function checkAssignment(
  { image }: Pick<DecisionContext, 'image'>,
  brokerIds: readonly number[],
  replicationFactor?: number,
): MaybeRejection {
  const invalid = (detail: string): MaybeRejection => rejection(ErrorCode.INVALID_REPLICA_ASSIGNMENT, detail);
  if (brokerIds.length === 0) return invalid('The manual partition assignment includes an empty replica list.');
  if (hasDuplicates(brokerIds)) {
    return invalid('The manual partition assignment includes a broker more than once.');
  }
  const unknown = brokerIds.find((id) => image.cluster.broker(id) === undefined);
  if (unknown !== undefined) {
    return invalid(`The manual partition assignment includes broker ${unknown}, but no such broker is registered.`);
  }
  if (replicationFactor !== undefined && brokerIds.length !== replicationFactor) {
    return invalid(
      `The manual partition assignment includes a partition with ${brokerIds.length} replica(s), but this is not ` +
        `consistent with previous partitions, which have ${replicationFactor} replica(s).`,
    );
  }
  return undefined;
}
