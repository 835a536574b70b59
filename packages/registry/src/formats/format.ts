/** What the registry needs from a schema format. Formats run in the schema worker, and never generate code. */

/** The value of `schemaType` in the REST API. */
export type SchemaType = 'AVRO' | 'JSON' | 'PROTOBUF';

/** A schema with everything that it refers to. */
export interface SchemaSource {
  /** The schema as the client sent it. For Protobuf, this is either source text or a base64 file descriptor. */
  readonly text: string;
  /** The direct and indirect references, each after its own references. `name` is the name of the reference. */
  readonly references: readonly { readonly name: string; readonly text: string }[];
}

export interface ParsedSchema {
  /** The text that the registry stores. It does not depend on formatting, and parsing it yields the same schema. */
  readonly canonical: string;
  /** The text for `normalize=true`. It is also independent of any order or spelling that has no meaning. */
  readonly normalized: string;
  /** The text for `format=serialized`, if the format has a binary form. */
  readonly serialized?: string;
  /** The canonical and normalized texts with the referenced types inlined, if the format can do that. */
  readonly resolved?: Pick<ParsedSchema, 'canonical' | 'normalized'> | undefined;
  /** A broken rule that older registries did not enforce. Such a schema can be imported and used, but not added. */
  readonly violation?: string | undefined;
}

/** A reason why a reader cannot read what a writer may write. */
export interface Incompatibility {
  /** The kind of change, such as `READER_FIELD_MISSING_DEFAULT_VALUE`. */
  readonly type: string;
  /** The affected field or type, by name, such as `Order.amount`. */
  readonly path: string;
  /** A sentence that describes the problem in terms of the reader and the writer, and the fix if there is one. */
  readonly description: string;
}

export interface CompareOptions {
  readonly budget: StepBudget;
  /** True for `compatibilityPolicy: LENIENT`, which affects only JSON Schema. */
  readonly isLenient: boolean;
}

export interface SchemaFormat<Parsed extends ParsedSchema = ParsedSchema> {
  /** @throws InvalidSchemaError if the schema is malformed, has an unresolved reference or exceeds a limit. */
  parse(source: SchemaSource, budget: StepBudget): Parsed;
  /** Returns an empty array if `reader` can read everything that `writer` can write. */
  compare(reader: Parsed, writer: Parsed, options: CompareOptions): Incompatibility[];
}

/** The maximum nesting depth of a schema. */
export const maxSchemaDepth = 100;

/** A schema that the registry rejects with status 422. The message names the problem. */
export class InvalidSchemaError extends Error {}

/** Limits the work of one request, so that the outcome does not depend on the speed of the machine. */
export class StepBudget {
  readonly #limit: number;
  #spent = 0;

  constructor(limit = 2_000_000) {
    this.#limit = limit;
  }

  /** @throws InvalidSchemaError if the budget is exhausted. */
  spend(steps = 1): void {
    this.#spent += steps;
    if (this.#spent <= this.#limit) return;
    throw new InvalidSchemaError(`the schema is too complex: checking it takes more than ${this.#limit} steps`);
  }
}
