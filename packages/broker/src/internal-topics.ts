/** Kafka's internal topics. Clients can read them but cannot produce to them. */
const internalTopics = new Set(['__consumer_offsets', '__transaction_state', '__share_group_state']);

export function isInternalTopic(topic: string): boolean {
  return internalTopics.has(topic);
}

/** The client ID with which Kafka's admin tools may produce to internal topics. */
export const adminClientId = '__admin_client';
