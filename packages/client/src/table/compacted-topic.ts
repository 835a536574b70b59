/** What tables and state stores share: the creation of their topic, and the encoding of their entries. */
import type { BatchRecord } from '@tidelog/protocol';
import { describeConfigs } from '../admin/configs.ts';
import { createTopics } from '../admin/topics.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { hasCode, KafkaError } from '../kafka-error.ts';
import { serialize } from '../producer/record.ts';
import type { SerdeContext } from '../serde/serde.ts';
import type { TypedTopic } from '../serde/topic.ts';
import { adoptThenable } from '../thenable.ts';

export type AnyTypedTopic = TypedTopic<unknown, unknown>;

/** Creates a compacted topic. Requires no permission to create topics if it exists already. */
export async function createIfMissing(
  cluster: Cluster,
  name: string,
  { partitions, signal }: { readonly partitions?: number; readonly signal?: AbortSignal },
): Promise<void> {
  await cluster.connect({ topics: [name], signal });
  if (cluster.metadata.topic(name) !== undefined) return;
  try {
    await createTopics(cluster, { [name]: { partitions, config: { 'cleanup.policy': 'compact' } } }, { signal });
  } catch (error) {
    if (!hasCode(error, 'TOPIC_ALREADY_EXISTS')) throw error;
  }
}

export async function topicConfig(
  cluster: Cluster,
  topic: string,
  key: string,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const [config] = await describeConfigs(cluster, [{ topic }], { keys: [key], signal });
  return config?.entries[key]?.value ?? undefined;
}

/** Rejects a topic whose retention deletes keys, unless `compact,delete` asks for that. */
export async function checkKeepsKeys(cluster: Cluster, topic: string, signal: AbortSignal): Promise<void> {
  await cluster.topicMetadata(topic, { signal });
  const keys = ['cleanup.policy', 'retention.ms', 'retention.bytes'];
  const [config] = await describeConfigs(cluster, [{ topic }], { keys, signal }).catch((error: unknown) => {
    // A table does not require DescribeConfigs.
    if (hasCode(error, 'TOPIC_AUTHORIZATION_FAILED')) return [];
    throw error;
  });
  const [policy = '', ...limits] = keys.map((key) => config?.entries[key]?.value ?? undefined);
  if (!policy.includes('delete') || policy.includes('compact') || limits.every((limit) => Number(limit) < 0)) return;
  throw new KafkaError(
    'INVALID_ARGUMENT',
    `Topic ${topic} has cleanup.policy=${policy}, so retention would delete the table's keys. ` +
      `Run "tidelog configs alter --topic ${topic} --add-config cleanup.policy=compact". ` +
      'To let keys expire, set compact,delete instead',
  );
}

/** Throws INVALID_ARGUMENT unless a JavaScript caller has passed the result of `topic()`. */
export function checkTypedTopic(what: string, topic: AnyTypedTopic): void {
  if (typeof (topic as Partial<AnyTypedTopic> | null)?.name === 'string') return;
  const example = "topic('totals', { key: string, value: double })";
  throw new KafkaError('INVALID_ARGUMENT', `Invalid ${what}: expected a typed topic, for example ${example}`);
}

/** Rejects a key serde with which a lookup could register a schema, and would miss the keys with other schema IDs. */
export function checkComparableKeys({ name, key }: AnyTypedTopic, advice: string): void {
  if (key.usesRegistry !== true) return;
  const text = `Cannot compare the keys of topic ${name} by their bytes, because their serde uses a schema registry`;
  throw new KafkaError('INVALID_ARGUMENT', `${text}: ${advice}`);
}

/** Returns the ID of a record's key in an `EntryMap`. */
export function recordId({ memory, keyAt, keyLength }: BatchRecord): string {
  return memory.toString('latin1', keyAt, keyAt + keyLength);
}

/** Returns the ID of an application's key in an `EntryMap`. */
export function keyId(topic: AnyTypedTopic, key: unknown): string {
  const id = encode(topic, 'key', key);
  if (id !== undefined) return id;
  throw new KafkaError('INVALID_ARGUMENT', `Invalid key for topic ${topic.name}: expected a key that is not null`);
}

/** Serializes a key or value to a Latin-1 string. Returns undefined for null, which never reaches the serde. */
export function encode(topic: AnyTypedTopic, part: SerdeContext['part'], data: unknown): string | undefined {
  const bytes = data === null ? null : synchronous(topic, part, serialize(topic, part, data));
  return bytes === null ? undefined : Buffer.from(bytes).toString('latin1');
}

/** Reverses `encode`. */
export function decode(topic: AnyTypedTopic, part: SerdeContext['part'], encoded: string): unknown {
  return synchronous(topic, part, topic[part].deserialize(Buffer.from(encoded, 'latin1'), { topic: topic.name, part }));
}

function synchronous<T>({ name }: AnyTypedTopic, part: SerdeContext['part'], returned: T | Promise<T>): T {
  const result = adoptThenable(returned);
  if (!(result instanceof Promise)) return result;
  result.catch(() => undefined);
  const text = `The ${part} serde of topic ${name} returned a promise`;
  throw new KafkaError('INVALID_ARGUMENT', `${text}: table keys and state need a synchronous serde, such as json()`);
}

export function tooLarge(what: string, bytes: number, maxBytes: number): KafkaError {
  const text = `${what} needs at least ${bytes} bytes, but maxBytes is ${maxBytes}: raise maxBytes or delete keys`;
  return new KafkaError('STATE_TOO_LARGE', text);
}
