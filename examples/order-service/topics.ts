import { string, topic, type Kafka } from '@tidelog/client';
import { orderSchema } from './order.ts';

export const orders = topic('orders', { key: string, value: orderSchema });
export const replays = topic('orders.billing.replay', { key: string, value: orderSchema });
export const deadLetter = 'orders.billing.failed';

export async function createTopics(kafka: Kafka, signal?: AbortSignal): Promise<void> {
  const topics = {
    [orders.name]: { partitions: 3 },
    [replays.name]: { partitions: 1 },
    [deadLetter]: { partitions: 1, config: { 'retention.ms': 30 * 86_400_000 } },
  };
  await kafka.admin.createTopics(topics, { ifNotExists: true, signal });
}
