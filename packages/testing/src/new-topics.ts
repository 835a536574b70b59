/** Creates topics although CreateTopics is not idempotent: an attempt that failed may still have taken effect. */
import { settle, type Admin, type KafkaError, type NewTopic } from '@tidelog/client';

/** Rejects with TOPIC_ALREADY_EXISTS only if the first attempt finds a topic. */
export async function createNewTopics(admin: Admin, topics: Readonly<Record<string, NewTopic>>): Promise<void> {
  try {
    await admin.createTopics(topics, { retry: false });
  } catch (error) {
    if ((error as KafkaError).code === 'TOPIC_ALREADY_EXISTS') throw error;
    const { failures } = await settle(admin.createTopics(topics));
    for (const failure of Object.values(failures)) if (failure.code !== 'TOPIC_ALREADY_EXISTS') throw failure;
  }
}
