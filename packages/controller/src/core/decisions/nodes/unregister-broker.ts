/**
 * Applies UnregisterBroker. The broker's replicas stay assigned to it until they are reassigned. It is removed from
 * every ELR, because without its broker epoch a clean shutdown cannot be verified (KIP-966). Its cordon is deleted,
 * so that a future broker with this ID can get replicas. A drain continues without it.
 */
import { ConfigResourceType } from '@tidelog/config';
import type { MetadataRecord } from '@tidelog/metadata';
import { ErrorCode, type RequestOf, type ResponseInputOf, type UnregisterBroker } from '@tidelog/protocol';
import { cordonedKey } from '../../cordoned-directories.ts';
import type { Decision, DecisionContext } from '../../decision.ts';
import { planBrokerLeaving } from '../../partition-changes.ts';

export function decideUnregisterBroker(
  context: DecisionContext,
  { brokerId }: RequestOf<typeof UnregisterBroker>,
): Decision<ResponseInputOf<typeof UnregisterBroker>> {
  const broker = context.image.cluster.broker(brokerId);
  if (broker === undefined) {
    const errorMessage = `Broker ID ${brokerId} is not currently registered`;
    const errorCode = ErrorCode.BROKER_ID_NOT_REGISTERED;
    return { records: [], response: { errorCode, errorMessage } };
  }
  const records: MetadataRecord[] = [
    ...planBrokerLeaving(context, { brokerId, unclean: true }),
    { type: 'unregisterBroker', brokerId, brokerEpoch: broker.epoch },
  ];
  if (context.image.configs.broker(brokerId).has(cordonedKey)) {
    const resource = { resourceType: ConfigResourceType.BROKER, resourceName: String(brokerId) };
    records.push({ type: 'config', ...resource, name: cordonedKey, value: null });
  }
  context.sessions.remove(brokerId);
  const response = { errorCode: ErrorCode.NONE, errorMessage: null };
  return { records, response, divisible: true };
}
