import { settle, type Admin } from '@tidelog/client';
import { counted } from '@tidelog/base';
import { noRetry } from '../support/admin.ts';

const key = 'min.insync.replicas';

/** Warns about the topics whose replication factor would fall to min.insync.replicas, or below it. */
export async function minIsrWarnings(
  admin: Admin,
  topics: readonly string[],
  factor: number,
): Promise<{ topic: string; message: string }[]> {
  const described = await settle(admin.describeTopics(topics, noRetry));
  const shrinking = Object.values(described.results)
    .filter(({ partitions }) => partitions.some(({ replicas }) => replicas.length > factor))
    .map(({ name: topic }) => ({ topic }));
  const { results } = await settle(admin.describeConfigs(shrinking, { keys: [key] }));
  return results.flatMap(({ resource, entries }) => {
    const topic = 'topic' in resource ? resource.topic : '';
    const minIsr = Number(entries[key]?.value);
    if (factor < minIsr) {
      const message = `${topic} will acknowledge writes with ${counted(factor, 'replica')} despite ${key}=${minIsr}.`;
      return { topic, message };
    }
    if (factor === minIsr && factor > 1) {
      const message = `${topic} will have no spare replica with ${key}=${minIsr}, so a restart blocks its writes.`;
      return { topic, message };
    }
    return [];
  });
}
