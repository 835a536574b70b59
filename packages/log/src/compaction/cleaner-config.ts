import { defaultSettings, type OptionalSettings } from '@tidelog/config';

/** The `log.cleaner.*` broker settings. Per-topic settings are in LogConfig. */
export interface CleanerConfig {
  /** log.cleaner.enable */
  readonly enabled: boolean;
  /** How long the cleaner sleeps when there is nothing to clean. */
  readonly backoffMs: number;
  /** The maximum size of the key map. */
  readonly dedupeBufferBytes: number;
  /** The maximum load factor of the key map. */
  readonly loadFactor: number;
  /** The buffer size for reads and writes. */
  readonly ioBufferBytes: number;
  /** The limit for reads and writes combined, or Infinity for no limit. */
  readonly ioMaxBytesPerSecond: number;
}

const ioBufferBytesMin = 64 * 1024;

/** Returns the dynamic settings. A change of `log.cleaner.enable` requires a restart. */
export function cleanerConfigOf(settings: OptionalSettings): Omit<CleanerConfig, 'enabled'> {
  return {
    backoffMs: settings['log.cleaner.backoff.ms'],
    dedupeBufferBytes: settings['log.cleaner.dedupe.buffer.size'],
    loadFactor: settings['log.cleaner.io.buffer.load.factor'],
    ioBufferBytes: Math.max(ioBufferBytesMin, settings['log.cleaner.io.buffer.size']),
    ioMaxBytesPerSecond: settings['log.cleaner.io.max.bytes.per.second'],
  };
}

export const defaultCleanerConfig: CleanerConfig = {
  enabled: defaultSettings['log.cleaner.enable'],
  ...cleanerConfigOf(defaultSettings),
};
