/** Converts the keys and values of `tidelog produce` and `tidelog consume` between JSON text and registered schemas. */
import { InvalidRecordError, topic, type Message, type PlainRecord, type Serde } from '@tidelog/client';
import { andThen, type MaybePromise, type SerdeContext } from '@tidelog/client/serde';
import { errorMessage } from '@tidelog/base';
import { decodeText } from '@tidelog/base/text-file';
import type { SchemaRegistryError } from '@tidelog/schemas';
import { Option, type Command } from 'commander';
import { wholeNumber } from '../support/common-options.ts';
import { registryOf, withRegistryOption, type RegistryFlags } from './connection.ts';

const parts = ['key', 'value'] as const;
type Part = (typeof parts)[number];

export interface RecordSchemaFlags
  extends
    RegistryFlags,
    Readonly<Partial<Record<`${Part}Schema` | 'skipMessageOnError', boolean>>>,
    Readonly<Partial<Record<`${Part}${'Subject' | 'SchemaId' | 'Message'}`, string>>> {}

export function withEncodingOptions(command: Command): Command {
  for (const part of parts) {
    const implying = (flags: string, text: string) => new Option(flags, text).implies({ [`${part}Schema`]: true });
    command
      .option(`--${part}-schema`, `encode each JSON ${part} with the latest schema of the subject <topic>-${part}`)
      .addOption(implying(`--${part}-subject <subject>`, `encode ${part}s with the latest schema of this subject`))
      .addOption(
        implying(`--${part}-schema-id <id>`, `encode ${part}s with the schema that has this ID`)
          .argParser(wholeNumber)
          .conflicts(`${part}Subject`),
      )
      .addOption(implying(`--${part}-message <name>`, `Protobuf message of the ${part}s, if the schema has several`));
  }
  return withRegistryOption(command);
}

export function withDecodingOptions(command: Command): Command {
  for (const part of parts) {
    const message = new Option(`--${part}-message <name>`, `Protobuf message to assume if a ${part} fits several`);
    command.option(`--${part}-schema`, `decode each ${part} with its schema, as JSON`);
    command.addOption(message.implies({ [`${part}Schema`]: true }));
  }
  return withRegistryOption(command).option('--skip-message-on-error', 'report and skip records that are invalid');
}

/** Returns a serde for each part that has a schema. */
async function serdesOf(flags: RecordSchemaFlags): Promise<Map<Part, Serde<string>>> {
  const wanted = parts.filter((part) => flags[`${part}Schema`] === true);
  if (wanted.length === 0) return new Map();
  const registry = await registryOf(flags);
  return new Map(
    wanted.map((part) => {
      const subject = flags[`${part}Subject`];
      const id = flags[`${part}SchemaId`];
      const message = flags[`${part}Message`];
      return [part, registry.dynamic({ subject, message, id: id === undefined ? undefined : Number(id) })];
    }),
  );
}

/** Returns undefined if no part has a schema. Null keys and tombstones stay null. */
export async function recordEncoder(name: string, flags: RecordSchemaFlags) {
  const serdes = await serdesOf(flags);
  if (serdes.size === 0) {
    if (flags.schemaRegistry === undefined) return undefined;
    throw new Error('--schema-registry requires --value-schema or --key-schema');
  }
  let count = 0;
  const encoderOf = (part: Part): ((data: PlainRecord[Part]) => MaybePromise<PlainRecord[Part]>) => {
    const serde = serdes.get(part);
    const context = { topic: name, part };
    const fail = (cause: unknown): never => {
      throw new Error(`cannot encode the ${part} of record ${count}: ${errorMessage(cause)}`, { cause });
    };
    return (data) => {
      if (serde === undefined || data === undefined || data === null) return data;
      try {
        const encoded = serde.serialize(typeof data === 'string' ? data : decodeText(data, 'it'), context);
        return encoded instanceof Promise ? encoded.catch(fail) : encoded;
      } catch (cause) {
        return fail(cause);
      }
    };
  };
  const encodeKey = encoderOf('key');
  const encodeValue = encoderOf('value');
  // Only the first record waits for the registry.
  return (record: PlainRecord): MaybePromise<PlainRecord> => {
    count++;
    return andThen(encodeKey(record.key), (key) =>
      andThen(encodeValue(record.value), (value) => ({ ...record, key, value: value ?? null })),
    );
  };
}

type Decoded = Buffer | null | InvalidRecordError;
export type DecodedMessage = Message<Decoded, Decoded>;

/**
 * Decodes inside the consumer, which retries a record for as long as the registry is unavailable. The error of an
 * invalid record takes the place of the key or value, so that the command reports it after the preceding records.
 */
export class RecordDecoder {
  readonly #serdes: ReadonlyMap<Part, Serde<string>>;
  readonly #skipsInvalid: boolean;
  /** The serde contexts, one per partition and part, whose current record is waiting for its schema. */
  readonly #waiting = new Set<object>();
  #originals: WeakMap<Buffer, Buffer> | undefined;
  readonly #failure = Promise.withResolvers<Error>();

  static async create(flags: RecordSchemaFlags): Promise<RecordDecoder> {
    return new RecordDecoder(await serdesOf(flags), flags.skipMessageOnError === true);
  }

  private constructor(serdes: ReadonlyMap<Part, Serde<string>>, skipsInvalid: boolean) {
    this.#serdes = serdes;
    this.#skipsInvalid = skipsInvalid;
  }

  get isWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /**
   * Resolves with the first error that is neither an outage nor the record's fault, such as denied access. The consumer
   * does not deliver that record, so it uses up no delivery in a share group.
   */
  get failure(): Promise<Error> {
    return this.#failure.promise;
  }

  /** Returns the topic for the consumer to subscribe to. */
  topic(name: string) {
    const serdes = [...this.#serdes].map(([part, serde]) => [part, this.#wrap(serde)] as const);
    return topic<Decoded, Decoded>(name, Object.fromEntries(serdes));
  }

  /** Returns true if the message can be printed. Otherwise throws, or reports that the message is skipped. */
  check(message: DecodedMessage): message is Message {
    const cause = message.key instanceof Error ? message.key : message.value;
    if (!(cause instanceof Error)) return true;
    const failure = `offset ${message.offset} of ${message.topic}-${message.partition}: ${cause.message}`;
    if (!this.#skipsInvalid) throw new Error(`invalid record at ${failure}. --skip-message-on-error skips it`);
    console.error(`Skipped ${failure}`);
    return false;
  }

  /** Must be called before any record is decoded, if `originalOf` is needed. */
  keepOriginals(): void {
    this.#originals ??= new WeakMap();
  }

  /** Returns the stored bytes of a key or value, which this decoder may have replaced with JSON. */
  originalOf(data: Buffer | null): Buffer | null {
    return data && (this.#originals?.get(data) ?? data);
  }

  #wrap(serde: Serde<string>): Serde<Decoded> {
    return {
      serialize: () => null,
      deserialize: (bytes, context) => {
        const onDecoded = (text: string | null): Decoded => {
          this.#waiting.delete(context);
          const decoded = text === null ? null : Buffer.from(text);
          if (bytes !== null && decoded !== null) this.#originals?.set(decoded, bytes);
          return decoded;
        };
        const onFailed = (error: unknown): MaybePromise<Decoded> => this.#onFailed(error, context);
        try {
          const text = bytes && serde.deserialize(bytes, context);
          if (!(text instanceof Promise)) return onDecoded(text);
          this.#waiting.add(context);
          return text.then(onDecoded, onFailed);
        } catch (error) {
          return onFailed(error);
        }
      },
    };
  }

  /** The consumer retries a rejection. */
  #onFailed(error: unknown, context: SerdeContext): MaybePromise<Decoded> {
    if (error instanceof InvalidRecordError) {
      this.#waiting.delete(context);
      return error;
    }
    this.#waiting.add(context);
    const text = `cannot decode a ${context.part} of topic ${context.topic}: ${errorMessage(error)}`;
    if (!(error as SchemaRegistryError).retriable) this.#failure.resolve(new Error(text));
    return Promise.reject(error);
  }
}
