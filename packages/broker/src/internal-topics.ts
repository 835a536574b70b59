import { schemaRegistryTopic } from '@tidelog/metadata';

/** The topics that only the brokers write. */
const internalTopics = new Set([
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
  schemaRegistryTopic,
]);

export function isInternalTopic(topic: string): boolean {
  return internalTopics.has(topic);
}

/** Kafka's admin tools may produce to Kafka's internal topics with the client ID `__admin_client`. */
export function acceptsProduce(topic: string, clientId: string | null): boolean {
  return !isInternalTopic(topic) || (clientId === '__admin_client' && topic !== schemaRegistryTopic);
}
