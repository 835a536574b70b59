/**
 * Converts the dynamic settings of the log store to the options of packages/log, which cannot import this package.
 * `log.cleaner.enable` is not included because changing it requires a restart.
 */
import type { BrokerSettings } from './config-tables.ts';

const ioBufferBytesMin = 64 * 1024;

export function cleanerConfigOf(settings: BrokerSettings) {
  return {
    backoffMs: settings['log.cleaner.backoff.ms'],
    dedupeBufferBytes: settings['log.cleaner.dedupe.buffer.size'],
    loadFactor: settings['log.cleaner.io.buffer.load.factor'],
    ioBufferBytes: Math.max(ioBufferBytesMin, settings['log.cleaner.io.buffer.size']),
    ioMaxBytesPerSecond: settings['log.cleaner.io.max.bytes.per.second'],
  };
}

export function producerRulesOf(settings: BrokerSettings) {
  return {
    producerIdExpirationMs: settings['producer.id.expiration.ms'],
    transactionVerification: settings['transaction.partition.verification.enable'],
  };
}
