/**
 * A broker's effective configs as its store of logs takes them. `log.cleaner.enable` is not among them: it needs a
 * restart.
 */
import { must } from '@tidelog/core';
import type { ConfigValue } from './config-definition.ts';
import { brokerDefinition } from './config-tables.ts';
import type { EffectiveConfigs } from './effective-config.ts';
import { parsedOrDefault } from './log-config.ts';

const ioBufferBytesMin = 64 * 1024;

/** From effectiveBrokerConfig. */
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

/** From effectiveBrokerConfig. */
export function producerRulesOf(effective: EffectiveConfigs) {
  return {
    producerIdExpirationMs: Number(valueOf(effective, 'producer.id.expiration.ms')),
    transactionVerification: valueOf(effective, 'transaction.partition.verification.enable') === true,
  };
}

/** log.min.free.space, from effectiveBrokerConfig. */
export function amountsToKeep(effective: EffectiveConfigs): readonly string[] {
  const amounts = valueOf(effective, 'log.min.free.space');
  return Array.isArray(amounts) ? amounts : [];
}

function valueOf(effective: EffectiveConfigs, name: string): ConfigValue {
  const definition = must(brokerDefinition(name));
  return parsedOrDefault(definition, effective.get(name)?.value ?? definition.default ?? '');
}
