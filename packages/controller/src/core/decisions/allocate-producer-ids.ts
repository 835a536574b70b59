/**
 * Allocates the next block of 1,000 producer IDs to a broker (AllocateProducerIds). Once the record commits, the block
 * is never reused, even if the broker does not use it.
 */
import { type AllocateProducerIds, ErrorCode, type RequestOf, type ResponseInputOf } from '@tidelog/protocol';
import { checkBrokerEpoch } from '../broker-epoch.ts';
import type { Decision, DecisionContext } from '../decision.ts';

const producerIdBlockSize = 1000;

export function decideAllocateProducerIds(
  context: DecisionContext,
  { brokerId, brokerEpoch }: RequestOf<typeof AllocateProducerIds>,
): Decision<ResponseInputOf<typeof AllocateProducerIds>> {
  const start = context.image.nextProducerId;
  const nextProducerId = start + producerIdBlockSize;
  const exhausted = nextProducerId > Number.MAX_SAFE_INTEGER ? ErrorCode.UNKNOWN_SERVER_ERROR : undefined;
  const errorCode = checkBrokerEpoch(context, { brokerId, brokerEpoch })?.errorCode ?? exhausted;
  if (errorCode !== undefined) {
    return { records: [], response: { errorCode, producerIdStart: -1, producerIdLen: 0 } };
  }
  return {
    records: [{ type: 'producerIds', brokerId, brokerEpoch, nextProducerId }],
    response: {
      errorCode: ErrorCode.NONE,
      producerIdStart: start,
      producerIdLen: producerIdBlockSize,
    },
  };
}
