/** Checks records against the settings of their topic, before they are produced. */
import { exactDurationText } from '@tidelog/base/units';
import { KafkaError, type ConfigEntry, type Kafka, type PlainRecord } from '@tidelog/client';

type TopicConfig = Readonly<Record<string, ConfigEntry>>;

/** Returns no entries if the caller cannot read them, because writing does not require DescribeConfigs. */
export function readableConfigOf({ admin }: Kafka, topic: string): Promise<TopicConfig> {
  return admin.describeConfig({ topic }).catch((error: unknown) => {
    if (error instanceof KafkaError) return {};
    throw error;
  });
}

/** Returns Infinity if the limit is unknown. */
export function maxMessageBytesOf(config: TopicConfig): number {
  return Number(config['max.message.bytes']?.value ?? Infinity);
}

export function tooLargeText(maxBytes: number): string {
  return `it exceeds the topic's max.message.bytes of ${maxBytes}. Raise that setting, or add --compression-codec`;
}

/** Throws if an uncompressed record is too large. The broker would reject it too, but only after later records. */
export function checkSize({ key, value }: PlainRecord, maxBytes: number): void {
  if (sizeOf(key) + sizeOf(value) > maxBytes) throw new Error(tooLargeText(maxBytes));
}

function sizeOf(part: PlainRecord['key']): number {
  return typeof part === 'string' ? Buffer.byteLength(part) : (part?.length ?? 0);
}

/**
 * Returns the age at which a record's own timestamp gets it deleted, or Infinity. Without an explicit retention, the
 * broker counts the age from the record's arrival.
 */
export function expiryMsOf(config: TopicConfig): number {
  const retention = config['retention.ms'];
  const deletes = config['cleanup.policy']?.value?.includes('delete') === true;
  const keepsTimestamps = config['message.timestamp.type']?.value === 'CreateTime';
  const retentionMs = Number(retention?.value ?? -1);
  return deletes && keepsTimestamps && retention?.isDefault === false && retentionMs >= 0 ? retentionMs : Infinity;
}

export function checkNotExpired({ timestamp }: PlainRecord, expiryMs: number): void {
  if (timestamp === undefined || Date.now() - timestamp <= expiryMs) return;
  const time = new Date(timestamp).toJSON() as string | null;
  throw new Error(
    `its timestamp ${time ?? timestamp} is older than the topic's retention.ms of ${exactDurationText(expiryMs)}, ` +
      'so retention would delete it. Raise retention.ms, remove the "timestamp" field, or add --allow-expired',
  );
}
