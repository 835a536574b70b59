/**
 * Extracts the dynamic log store settings from a broker's effective configuration. `log.cleaner.enable` is not included
 * because changing it requires a restart.
 */
import { must } from '@tidelog/core';
import type { ConfigValue } from './config-definition.ts';
import { brokerDefinition } from './config-tables.ts';
import type { EffectiveConfigs } from './effective-config.ts';
import { parsedOrDefault } from './log-config.ts';

const ioBufferBytesMin = 64 * 1024;

/** Returns the log cleaner settings from the result of `effectiveBrokerConfig`. */
export function cleanerConfigOf(effective: EffectiveConfigs) {
  const number = (name: string): number => Number(valueOf(effective, name));
  return {
    backoffMs: number('log.cleaner.backoff.ms'),
    dedupeBufferBytes: number('log.cleaner.dedupe.buffer.size'),
    loadFactor: number('log.cleaner.io.buffer.load.factor'),
    ioBufferBytes: Math.max(ioBufferBytesMin, number('log.cleaner.io.buffer.size')),
    ioMaxBytesPerSecond: number('log.cleaner.io.max.bytes.per.second'),
  };
}

/** Returns the producer state settings from the result of `effectiveBrokerConfig`. */
export function producerRulesOf(effective: EffectiveConfigs) {
  return {
    producerIdExpirationMs: Number(valueOf(effective, 'producer.id.expiration.ms')),
    transactionVerification: valueOf(effective, 'transaction.partition.verification.enable') === true,
  };
}

/** Returns the items of `log.min.free.space` from the result of `effectiveBrokerConfig`. */
export function minFreeSpaceOf(effective: EffectiveConfigs): readonly string[] {
  const amounts = valueOf(effective, 'log.min.free.space');
  return Array.isArray(amounts) ? amounts : [];
}

function valueOf(effective: EffectiveConfigs, name: string): ConfigValue {
  const definition = must(brokerDefinition(name));
  return parsedOrDefault(definition, effective.get(name)?.value ?? definition.default ?? '');
}
