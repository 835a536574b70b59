/** The jobs of the registry's worker. Their results are bounded, because the broker's main thread receives them. */
import { createHash } from 'node:crypto';
import { sortProperties } from '@tidelog/schemas/untrusted-json';
import { formatGuid } from '../core/decisions.ts';
import { maxResponseBytes } from '../core/limits.ts';
import { checkSchemaSize, contractOf } from '../core/queries.ts';
import type { LiveSchema, SchemaContent } from '../core/records.ts';
import { RegistryError } from '../core/registry-error.ts';
import { InvalidSchemaError, StepBudget, type SchemaFormat, type SchemaSource, type SchemaType } from './format.ts';

const maxMessages = 20;
const maxMessageLength = 1000;

const loaders: Record<SchemaType, () => Promise<SchemaFormat>> = {
  AVRO: async () => (await import('./avro/avro-format.ts')).avroFormat,
  JSON: async () => (await import('./json-schema/json-schema-format.ts')).jsonSchemaFormat,
  PROTOBUF: async () => (await import('./protobuf/protobuf-format.ts')).protobufFormat,
};

export interface Comparison {
  readonly candidate: SchemaSource;
  readonly previous: SchemaSource;
  /** The name of `previous` in messages, such as `version 3`. */
  readonly previousName: string;
  readonly isBackward: boolean;
  readonly isForward: boolean;
  readonly isLenient: boolean;
}

export interface Identified {
  readonly schema: LiveSchema;
  /** See `ParsedSchema.violation`. */
  readonly violation: string | undefined;
}

/** A job's result, or the reason why the schema is invalid. An error would lose its class between threads. */
export type JobResult<Value> = { readonly value: Value } | { readonly problem: string };

export const schemaJobs = {
  /** Loads a format. This is a job of its own, so that a failure is not blamed on a schema. */
  load: async (type: SchemaType): Promise<void> => void (await loaders[type]()),

  /** Returns the schema in the form that the registry stores. */
  identify: (content: SchemaContent, source: SchemaSource, normalizes: boolean): Promise<JobResult<Identified>> =>
    run(content.type, (format, budget) => {
      const { canonical, normalized, resolved, violation } = format.parse(source, budget);
      const text = normalizes ? normalized : canonical;
      checkSchemaSize({ ...source, text });
      const contract = content.contract && JSON.stringify(contractOf(content), sortProperties);
      const references = content.references.map(({ name, subject, version, id }) => [name, subject, version, id]);
      const hash = (...parts: unknown[]): string =>
        createHash('sha256')
          .update(JSON.stringify([content.type, contract, ...parts]))
          .digest('hex');
      const sorted = references.map((parts) => JSON.stringify(parts)).sort();
      const schema = {
        fingerprint: hash(text, references),
        // A generated Avro class has the referenced types inlined, and its serializer looks up that text.
        normalizedFingerprint: resolved ? hash(resolved.normalized, []) : hash(normalized, sorted),
        guid: guidOf({ ...content, text, contract }),
        content: { ...content, text },
      };
      return { schema, violation: violation && shorten(violation) };
    }),

  serialize: (type: SchemaType, source: SchemaSource): Promise<JobResult<string>> =>
    run(type, (format, budget) => {
      const { serialized, resolved } = format.parse(source, budget);
      const text = serialized ?? resolved?.canonical ?? source.text;
      if (text.length <= maxResponseBytes) return text;
      throw new InvalidSchemaError(`in this format it has ${text.length} bytes; the limit is ${maxResponseBytes}`);
    }),

  /** Returns a message for each incompatibility. */
  compare: (type: SchemaType, comparison: Comparison): Promise<JobResult<string[]>> =>
    run(type, (format, budget) => {
      const { previousName, isBackward, isForward, isLenient } = comparison;
      const candidate = { name: 'the new schema', schema: format.parse(comparison.candidate, new StepBudget()) };
      const previous = { name: previousName, schema: format.parse(comparison.previous, new StepBudget()) };
      const check = (reader: typeof candidate, writer: typeof candidate, policy: Policy): string[] =>
        format.compare(reader.schema, writer.schema, { budget, ...policy }).map(({ type, path, description }) => {
          return `${type} at ${path} (reader: ${reader.name}, writer: ${writer.name}): ${description}`;
        });
      const checkBoth = (policy: Policy): string[] => [
        ...(isBackward ? check(candidate, previous, policy) : []),
        ...(isForward ? check(previous, candidate, policy) : []),
      ];
      const [first, ...others] = checkBoth({ isLenient }).slice(0, maxMessages).map(shorten);
      if (first === undefined) return [];
      const needsHint = type === 'JSON' && !isLenient && !first.includes('LENIENT');
      return [needsHint && isLenientlyCompatible(checkBoth) ? `${first} ${lenientHint}` : first, ...others];
    }),
};

type Policy = Pick<Comparison, 'isLenient'>;

const lenientHint = 'This change is allowed if compatibilityPolicy is LENIENT.';

function isLenientlyCompatible(check: (policy: Policy) => readonly string[]): boolean {
  try {
    return check({ isLenient: true }).length === 0;
  } catch (error) {
    // The second comparison has used up the budget. The result of the first one stands.
    if (error instanceof InvalidSchemaError) return false;
    throw error;
  }
}

export type SchemaJobs = typeof schemaJobs;

async function run<Value>(
  type: SchemaType,
  job: (format: SchemaFormat, budget: StepBudget) => Value,
): Promise<JobResult<Value>> {
  const format = await loaders[type]();
  try {
    return { value: job(format, new StepBudget()) };
  } catch (error) {
    // A RangeError is a stack overflow or an oversized string.
    if (error instanceof RangeError) return { problem: `the schema is too complex: ${error.message}` };
    if (error instanceof InvalidSchemaError || error instanceof RegistryError)
      return { problem: shorten(error.message) };
    throw error;
  }
}

function shorten(message: string): string {
  return message.length > maxMessageLength ? `${message.slice(0, maxMessageLength)}…` : message;
}

/** Returns the GUID that Confluent's registry gives the same text and references. */
function guidOf({ text, references, contract = '' }: SchemaContent): string {
  const hash = createHash('md5').update(text);
  for (const { name, subject, version } of references) {
    hash.update(name).update(subject).update(version.toString(16).padStart(8, '0'), 'hex');
  }
  return formatGuid(hash.update(contract).digest('hex'));
}
