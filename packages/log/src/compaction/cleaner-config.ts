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

export const defaultCleanerConfig: CleanerConfig = {
  enabled: true,
  backoffMs: 15_000,
  dedupeBufferBytes: 128 * 1024 * 1024,
  loadFactor: 0.9,
  ioBufferBytes: 512 * 1024,
  ioMaxBytesPerSecond: Infinity,
};
