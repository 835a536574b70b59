/** The types and limits that all record decoders share. The decoder thread loads it, so it must not import `base`. */
import type { Decoded } from '../../api/records.ts';

/** The maximum size of a key or value that is decoded. */
export const maxDecodedBytes = 1024 * 1024;

export interface DecodingFailure {
  readonly error: string;
  /** True if the schema could not be loaded now, so that the same bytes may be decoded later. */
  readonly isTemporary?: boolean;
}

export type Decoding = Decoded | DecodingFailure;

/** A part is undefined if no decoder applies to it. */
export interface DecodedRecord {
  readonly key?: Decoding | undefined;
  readonly value?: Decoding | undefined;
}

export interface Schema {
  readonly id: number;
  readonly format: 'Avro' | 'Protobuf' | 'JSON Schema';
  readonly text: string;
  /** The schemas that this one refers to, directly or indirectly. Each comes after its own references. */
  readonly references: readonly { readonly name: string; readonly text: string }[];
}

/** Converts a payload without its magic byte and schema ID to JSON text. Throws if the payload is invalid. */
export type PayloadDecoder = (bytes: Buffer) => string;

/** Returns an error's message, shortened because it can quote an untrusted schema. */
export function messageOf(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).slice(0, 300);
}
