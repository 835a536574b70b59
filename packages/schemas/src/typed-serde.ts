/** The part of a typed serde that does not depend on the format. */
import { andThen, type MaybePromise, type Serde, type SerdeContext } from '@tidelog/client/serde';
import { cached } from './cache.ts';
import { undefinedFor, type RegistryClient } from './registry-client.ts';
import type { Schema, SchemaReference, SchemaType, SchemaVersion } from './resources.ts';
import { deserializer, frame, type DecoderLoader } from './wire-format.ts';

/** The options of `registry.avro`, `registry.protobuf` and `registry.json`. */
export interface SerdeOptions {
  /**
   * The subject of the schema that the serde writes with.
   * @defaultValue `<topic>-value` or `<topic>-key`
   */
  readonly subject?: string | ((context: SerdeContext) => string) | undefined;
  /**
   * Whether the first write registers the schema. If false, it fails unless the subject already has the schema.
   * @defaultValue true
   */
  readonly autoRegister?: boolean | undefined;
  /**
   * Writes with the subject's latest schema and registers nothing, like Confluent's `use.latest.version`. The serde
   * looks that schema up once. A write fails if the value does not fit it.
   * @defaultValue false
   */
  readonly useLatestVersion?: boolean | undefined;
  /** The registered schemas that the schema uses. */
  readonly references?: readonly SchemaReference[] | undefined;
}

export interface Format<T, Input> {
  readonly schemaType: SchemaType;
  /** Returns the schema to register or look up. */
  content(): MaybePromise<Pick<Schema, 'schema' | 'references'>>;
  encode(value: Input, context?: SerdeContext): MaybePromise<Uint8Array>;
  /** Returns a function like `encode` for another schema. It throws for a value that does not fit that schema. */
  encoderOf(latest: SchemaVersion): Promise<(value: Input, context?: SerdeContext) => MaybePromise<Uint8Array>>;
  readonly decoderOf: DecoderLoader<T>;
}

export function subjectOf({ subject }: Pick<SerdeOptions, 'subject'>, context: SerdeContext): string {
  return typeof subject === 'function' ? subject(context) : (subject ?? `${context.topic}-${context.part}`);
}

export function typedSerde<T, Input>(
  client: RegistryClient,
  format: Format<T, Input>,
  options: SerdeOptions,
): Serde<T, Input> {
  const { schemaType } = format;
  const ids = cached(async (subject: string) => {
    const schema = { schemaType, ...(await format.content()) };
    if (options.autoRegister === false) return (await client.lookup(subject, schema)).id;
    // Only a lookup matches a Protobuf descriptor with the `.proto` text that the subject's owner has registered.
    const lookup = schemaType === 'PROTOBUF' ? client.lookup(subject, schema) : undefined;
    return (await lookup?.catch(undefinedFor(40401, 40403)))?.id ?? (await client.register(subject, schema));
  });
  const latestWriters = cached(async (subject: string) => {
    const latest = await client.getVersion(subject);
    if (latest.schemaType !== schemaType)
      throw new TypeError(
        `Cannot write with the latest schema of ${subject}: expected ${schemaType}, got ${latest.schemaType}`,
      );
    const encode = await format.encoderOf(latest);
    return (value: Input, context: SerdeContext) =>
      andThen(encode(value, context), (payload) => frame(latest.id, payload));
  });
  return {
    usesRegistry: true,
    serialize(value, context) {
      const subject = subjectOf(options, context);
      if (options.useLatestVersion === true) return andThen(latestWriters(subject), (write) => write(value, context));
      // Encoding comes first, so that an invalid value registers nothing.
      return andThen(format.encode(value, context), (payload) => andThen(ids(subject), (id) => frame(id, payload)));
    },
    deserialize: deserializer(client, (writer, id, retry) => {
      if (writer.schemaType === schemaType) return format.decoderOf(writer, id, retry);
      return () => {
        throw new Error(`expected a schema of type ${schemaType}, got ${writer.schemaType}`);
      };
    }),
  };
}
