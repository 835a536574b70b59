/** JSON Schema: the typed format, and the codec for JSON text. */
import { isDeepStrictEqual } from 'node:util';
import { Validator, type Schema as JsonSchema, type SchemaDraft } from '@cfworker/json-schema';
import {
  andThen,
  jsonReader,
  parseExactJson,
  stringifyExactJson,
  validatorOf,
  writeChecked,
  zodContract,
  type JsonContract,
  type SerdeContext,
  type StandardSchema,
  type ZodValidator,
} from '@tidelog/client/serde';
import { fetchReferences, type NamedSchema, type RegistryClient } from '../registry-client.ts';
import type { Format, SerdeOptions } from '../typed-serde.ts';
import { adaptPatterns } from './patterns.ts';

/** A validator that implements both Standard Schema and Standard JSON Schema, such as a Zod or ArkType schema. */
export type JsonValidator<T, Input = T> = StandardSchema<T, Input> & {
  readonly '~standard': {
    readonly vendor: string;
    readonly jsonSchema: {
      readonly output: (options: { target: 'draft-07'; libraryOptions?: Record<string, unknown> }) => object;
    };
  };
};

const utf8 = new TextDecoder('utf-8', { fatal: true });

function contractOf(validator: JsonValidator<unknown>): JsonContract {
  const { vendor, jsonSchema } = validator['~standard'];
  if (typeof jsonSchema?.output !== 'function')
    throw new TypeError(
      `This ${vendor} validator does not implement Standard JSON Schema (https://standardschema.dev)`,
    );
  if (vendor === 'zod') return zodContract(validator as unknown as ZodValidator);
  const schema = jsonSchema.output({ target: 'draft-07' });
  return { registered: schema, expected: schema, toJson: (output) => output };
}

export function jsonFormat<T, Input>(
  client: RegistryClient,
  validator: JsonValidator<T, Input>,
  options: SerdeOptions,
): Format<T, Input> {
  const { registered, expected, toJson } = contractOf(validator);
  const schema = stringifyExactJson(registered);
  const validate = validatorOf<T>(validator);
  const parse = jsonReader(validate, expected);
  const print = (output: T): string => stringifyExactJson(toJson(output));
  const readBack = (text: string) => andThen(parse(text), (read) => ({ text, read }));
  // The registered schema describes the validator's output, so that is written, unlike in the client's `json()`.
  const checkedText = (value: Input, context?: SerdeContext) =>
    andThen(validate(value), (output) => {
      // The producer rejects a value that a consumer would reject or change. A key keeps the notation of its numbers.
      const written = context?.part === 'key' ? readBack(print(output)) : writeChecked(toJson(output), parse, {});
      return andThen(written, ({ text, read }) => {
        const again = print(read);
        if (again === text || isDeepStrictEqual(parseExactJson(again), parseExactJson(print(output)))) return text;
        throw new TypeError(
          `A consumer would read ${text.slice(0, 200)} as ${again.slice(0, 200)}. ` +
            'The validator runs for writing and for reading, so it must not change its own output',
        );
      });
    });
  return {
    schemaType: 'JSON',
    content: () => ({ schema, references: options.references }),
    encode: (value, context) => andThen(checkedText(value, context), (text) => Buffer.from(text)),
    async encoderOf(latest) {
      const codec = jsonCodec(latest.schema, await fetchReferences(client, latest));
      return (value, context) => andThen(checkedText(value, context), (text) => codec.encode(text));
    },
    decoderOf: () => (payload) => parse(utf8.decode(payload)),
  };
}

export function jsonCodec(schema: string, references: readonly NamedSchema[]) {
  let validator: Validator | undefined;
  return {
    encode(text: string): Uint8Array {
      validator ??= createValidator(JSON.parse(schema) as JsonSchema, references);
      // An undeclared property ends with the error "False boolean schema". The one before it is clearer.
      const { errors } = validator.validate(JSON.parse(text));
      const error = errors.findLast(({ keyword }) => keyword !== 'false') ?? errors[0];
      if (error === undefined) return Buffer.from(text);
      throw new TypeError(`The value does not match the schema at ${error.instanceLocation}: ${error.error}`);
    },
    decode(payload: Buffer): string {
      const text = utf8.decode(payload);
      JSON.parse(text);
      // A JSON string cannot contain a line break, so this joins the lines and changes no value.
      return text.replaceAll(/[\r\n]\s*/g, '');
    },
  };
}

function createValidator(root: JsonSchema, references: readonly NamedSchema[]): Validator {
  const draft = /draft(?:-0|\/)(4|2019-09|2020-12)/.exec(root.$schema ?? '')?.[1] ?? '7';
  const validator = new Validator(root, draft as SchemaDraft);
  for (const { name, schema } of references)
    validator.addSchema(JSON.parse(schema) as JsonSchema, URL.parse(name, root.$id)?.href ?? name);
  // The validator's index of all subschemas is private, but no public function tells them from data such as `enum`.
  const subschemas = Object.values(Reflect.get(validator, 'lookup') as Record<string, JsonSchema | boolean>);
  for (const subschema of subschemas) if (typeof subschema === 'object') adaptPatterns(subschema);
  return validator;
}
