import { string, topic, type Kafka } from '@tidelog/client';
import { z } from 'zod';

export const Order = z.object({ id: z.string().max(100), item: z.string().max(100) });
export type Order = z.infer<typeof Order>;

export const orders = topic('orders', { key: string, value: Order });
export const replays = topic('orders.billing.replay', { key: string, value: Order });
export const deadLetter = 'orders.billing.failed';

export async function createTopics(kafka: Kafka): Promise<void> {
  const topics = {
    [orders.name]: { partitions: 3 },
    [replays.name]: { partitions: 1 },
    [deadLetter]: { partitions: 1, config: { 'retention.ms': 30 * 86_400_000 } },
  };
  await kafka.admin.createTopics(topics, { ifNotExists: true });
}
