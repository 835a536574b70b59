/**
 * Validates the broker epoch of a request, so that a previous incarnation of a broker cannot act for the current one.
 */
import { ErrorCode } from '@tidelog/protocol';
import type { DecisionContext } from './decision.ts';
import { rejection, type MaybeRejection } from './rejection.ts';

export interface BrokerIdentity {
  readonly brokerId: number;
  readonly brokerEpoch: number;
}

export function checkBrokerEpoch({ image }: Pick<DecisionContext, 'image'>, identity: BrokerIdentity): MaybeRejection {
  const { brokerId, brokerEpoch } = identity;
  const broker = image.cluster.broker(brokerId);
  if (broker === undefined) {
    return rejection(ErrorCode.BROKER_ID_NOT_REGISTERED, `No broker with id ${brokerId} is registered.`);
  }
  if (broker.epoch === brokerEpoch) return undefined;
  const detail = `Expected broker epoch ${broker.epoch} of broker ${brokerId}, but got ${brokerEpoch}`;
  return rejection(ErrorCode.STALE_BROKER_EPOCH, detail);
}
