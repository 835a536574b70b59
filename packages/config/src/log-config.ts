/**
 * A topic's effective configs as the log takes them. The LogConfig of packages/log may not be imported from here: who
 * gives it this finds a difference when compiling.
 */
import { longMax } from './config-spec.ts';
import type { ConfigDefinition, ConfigValue } from './config-definition.ts';
import { topicValuesOf, type TopicConfigValues } from './config-tables.ts';
import { defaultValue, parseConfigValue } from './config-value.ts';
import type { EffectiveConfigs } from './effective-config.ts';

/**
 * The typed values of a topic's effective configs (effectiveTopicConfig). A value that its key does not allow, from an
 * older or newer controller, gives way to the default.
 */
export function topicConfigValues(effective: EffectiveConfigs): TopicConfigValues {
  return topicValuesOf((definition) => {
    const text = effective.get(definition.name)?.value;
    return text === undefined || text === null ? defaultValue(definition) : parsedOrDefault(definition, text);
  });
}

/** The default where the text is none that the key allows. */
export function parsedOrDefault(definition: ConfigDefinition, text: string): ConfigValue {
  if (text === definition.default) return defaultValue(definition);
  try {
    return parseConfigValue(definition, text);
  } catch {
    return defaultValue(definition);
  }
}

/** From effectiveTopicConfig. Costs tens of microseconds: topics without configs of their own can share one. */
export function logConfigOf(effective: EffectiveConfigs) {
  const values = topicConfigValues(effective);
  return {
    segmentBytes: values['internal.segment.bytes'] ?? values['segment.bytes'],
    segmentMs: values['segment.ms'],
    segmentJitterMs: values['segment.jitter.ms'],
    indexIntervalBytes: values['index.interval.bytes'],
    segmentIndexBytes: values['segment.index.bytes'],
    retentionMs: values['retention.ms'],
    retentionBytes: values['retention.bytes'],
    cleanupPolicy: values['cleanup.policy'],
    maxMessageBytes: values['max.message.bytes'],
    messageTimestampType: values['message.timestamp.type'],
    messageTimestampBeforeMaxMs: unlimited(values['message.timestamp.before.max.ms']),
    messageTimestampAfterMaxMs: unlimited(values['message.timestamp.after.max.ms']),
    ...compressionOf(values),
    deleteRetentionMs: values['delete.retention.ms'],
    minCompactionLagMs: values['min.compaction.lag.ms'],
    maxCompactionLagMs: unlimited(values['max.compaction.lag.ms']),
    minCleanableDirtyRatio: values['min.cleanable.dirty.ratio'],
    fileDeleteDelayMs: values['file.delete.delay.ms'],
    flushMessages: unlimited(values['flush.messages']),
    flushMs: unlimited(values['flush.ms']),
    flushBeforeAck: values['flush.before.ack'],
  };
}

/** Java's Long.MAX_VALUE is how Kafka spells "no limit". */
function unlimited(value: number): number {
  return value === longMax ? Infinity : value;
}

function compressionOf(values: TopicConfigValues) {
  const compressionType = values['compression.type'];
  switch (compressionType) {
    case 'gzip': {
      const level = values['compression.gzip.level'];
      return level === -1 ? { compressionType } : { compressionType, compressionLevel: level };
    }
    case 'lz4':
      return { compressionType, compressionLevel: values['compression.lz4.level'] };
    case 'zstd':
      return { compressionType, compressionLevel: values['compression.zstd.level'] };
    default:
      return { compressionType };
  }
}
