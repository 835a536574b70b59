/**
 * Decodes the keys and values that turn out to have a registered schema, as the console does. Any binary data can
 * resemble a schema ID, so a failure never stops or delays the command for long: the data then stays undecoded.
 */
import { errorMessage } from '@tidelog/base';
import type { SchemaRegistry, SchemaRegistryError } from '@tidelog/schemas';
import { notFound, registryOf, type RegistryFlags } from './connection.ts';

export type Detected = { readonly json: string } | { readonly error: string } | undefined;
type Decoder = (payload: Buffer) => Detected;

const formats = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'JSON Schema' } as const;
const prefixBytes = 5;
const maxTimeoutMs = 3000;
/** After this many IDs without a usable schema, no further IDs are looked up. */
const maxFailedLookups = 100;

export class SchemaDetector {
  readonly #flags: RegistryFlags;
  readonly #decoders = new Map<number, Decoder>();
  #registry: SchemaRegistry | undefined;
  #failedLookups = 0;
  #isUnavailable = false;
  #hasWarned = false;
  #lookupError: string | undefined;

  constructor(flags: RegistryFlags) {
    this.#flags = { ...flags, timeout: String(Math.min(Number(flags.timeout), maxTimeoutMs)) };
  }

  /** The first failure to load a schema that the registry may have. */
  get lookupError(): string | undefined {
    return this.#lookupError;
  }

  /** Returns undefined if the bytes are not in Confluent's wire format, or if the registry has no such schema. */
  async decode(bytes: Buffer | null): Promise<Detected> {
    if (bytes === null || bytes.length < prefixBytes || bytes[0] !== 0) return undefined;
    const id = bytes.readInt32BE(1);
    if (id <= 0) return undefined;
    if (!this.#decoders.has(id)) {
      if (this.#isUnavailable || this.#failedLookups >= maxFailedLookups) return { error: 'not looked up' };
      this.#decoders.set(id, await this.#load(id).catch((error: unknown) => this.#onFailure(id, error)));
    }
    try {
      return this.#decoders.get(id)?.(bytes.subarray(prefixBytes));
    } catch (error) {
      return this.#warn(id, error);
    }
  }

  async #load(id: number): Promise<Decoder> {
    const { payloadDecoderOf } = await import('@tidelog/console/payload-decoder');
    const { fetchReferences } = await import('@tidelog/schemas/text-codecs');
    this.#registry ??= await registryOf(this.#flags);
    const schema = await this.#registry.getSchema(id);
    const format = formats[schema.schemaType];
    const named = format === 'JSON Schema' ? [] : await fetchReferences(this.#registry, schema);
    const references = named.map(({ name, schema: text }) => ({ name, text }));
    const decode = await payloadDecoderOf({ format, text: schema.schema, references });
    return (payload) => ({ json: decode(payload) });
  }

  #onFailure(id: number, error: unknown): Decoder {
    const { errorCode, retriable } = error as Partial<SchemaRegistryError>;
    this.#failedLookups++;
    if (errorCode === notFound.schema) return () => undefined;
    this.#isUnavailable = retriable === true;
    this.#lookupError ??= errorMessage(error);
    const failure = this.#warn(id, error);
    return () => failure;
  }

  #warn(id: number, cause: unknown): Detected {
    const error = errorMessage(cause);
    if (!this.#hasWarned) console.error(`warning: cannot decode with schema ID ${id}, so the bytes are used: ${error}`);
    this.#hasWarned = true;
    return { error };
  }
}
