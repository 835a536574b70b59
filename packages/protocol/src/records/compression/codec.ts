/**
 * The compression codecs, identified by bits 0-2 of a batch's attributes. IDs 5 to 7 are unassigned: they are read as
 * `unknown`, and such a batch is rejected with UNSUPPORTED_COMPRESSION_TYPE.
 */
export type Codec = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';

const codecs: readonly (Codec | 'unknown')[] = [
  'none',
  'gzip',
  'snappy',
  'lz4',
  'zstd',
  'unknown',
  'unknown',
  'unknown',
];

const codecIds: Readonly<Record<Codec, number>> = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 };

/** Returns the compression codec in the low three bits of the batch attributes. */
export function codecOf(attributes: number): Codec | 'unknown' {
  return codecs[attributes & 7] ?? 'unknown';
}

export function codecId(codec: Codec): number {
  return codecIds[codec];
}
