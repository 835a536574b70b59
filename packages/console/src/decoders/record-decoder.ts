/**
 * Decodes the records of the internal topics, and keys and values in Confluent's wire format: a zero byte, a 4-byte
 * schema ID and the payload.
 */
import type { Scheduler } from '@tidelog/base';
import type { Record as LogRecord } from '@tidelog/protocol';
import { maxDecodedBytes, type DecodedRecord, type Decoding } from './core/decoding.ts';
import { decodeInternal, isDecodedInternally } from './core/internal-topics.ts';
import type { DecoderThread } from './decoder-thread.ts';
import type { SchemaRegistry } from './schema-registry.ts';

type KeyAndValue = Pick<LogRecord, 'key' | 'value'>;

const prefixBytes = 5;
const parts = ['key', 'value'] as const;

export class RecordDecoder {
  readonly #scheduler: Scheduler;
  readonly #registry: SchemaRegistry | undefined;
  readonly #thread: DecoderThread;

  constructor(scheduler: Scheduler, thread: DecoderThread, registry?: SchemaRegistry) {
    this.#scheduler = scheduler;
    this.#registry = registry;
    this.#thread = thread;
  }

  /** Returns the result for each record by index. A record that no decoder applies to may have no entry. */
  async decode(topic: string, records: readonly KeyAndValue[]): Promise<readonly (DecodedRecord | undefined)[]> {
    const results: DecodedRecord[] = [];
    if (isDecodedInternally(topic)) {
      for (const record of records) {
        if (this.#scheduler.mustYield) await this.#scheduler.yield();
        results.push(decodeInternal(topic, record));
      }
    } else if (this.#registry !== undefined) {
      const framed = records.flatMap((record, index) =>
        parts.flatMap((part) => {
          const bytes = record[part];
          const id = bytes !== null && bytes.length >= prefixBytes && bytes[0] === 0 ? bytes.readInt32BE(1) : 0;
          return bytes !== null && id > 0 ? [{ index, part, id, payload: bytes.subarray(prefixBytes) }] : [];
        }),
      );
      const small = framed.filter(({ payload }) => payload.length <= maxDecodedBytes);
      const tooLarge = { error: `Cannot decode more than ${maxDecodedBytes} bytes` };
      for (const { index, part } of framed) results[index] = { ...results[index], [part]: tooLarge };
      for (const [id, items] of Map.groupBy(small, (item) => item.id)) {
        const payloads = items.map(({ payload }) => payload);
        const decodings = await this.#decodeAll(this.#registry, id, payloads);
        for (const [at, { index, part }] of items.entries())
          results[index] = { ...results[index], [part]: decodings[at] };
      }
    }
    return results;
  }

  async #decodeAll(registry: SchemaRegistry, id: number, payloads: readonly Buffer[]): Promise<readonly Decoding[]> {
    const schema = await registry.lookUp(id);
    if ('error' in schema) return payloads.map(() => schema);
    const { format } = schema;
    if (format === 'JSON Schema') return payloads.map((bytes) => ({ format, schemaId: id, json: bytes.toString() }));
    // Copy the payloads. Posting a slice of a batch to the worker would copy the whole batch.
    return await this.#thread.decode({ schema, payloads: payloads.map((bytes) => new Uint8Array(bytes)) });
  }
}
