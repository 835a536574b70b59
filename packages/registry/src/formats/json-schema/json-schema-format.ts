import type { ParsedSchema, SchemaFormat } from '../format.ts';
import { SchemaComparison } from './schema-comparison.ts';
import { SchemaParser } from './schema-parser.ts';
import type { Schema } from './schema.ts';

export interface ParsedJsonSchema extends ParsedSchema {
  readonly root: Schema;
  /** Equal for two schemas if their normalized text and their references are equal. */
  readonly identity: string;
}

/**
 * JSON Schema, drafts 4 to 2020-12. A reader is compatible if it accepts every instance that the writer accepts.
 * Regular expressions are compared as text and never run. The path of an incompatibility looks like `$.items[*].sku`.
 */
export const jsonSchemaFormat: SchemaFormat<ParsedJsonSchema> = {
  parse: (source, budget) => new SchemaParser(source, budget).parse(),
  compare: (reader, writer, options) =>
    reader.identity === writer.identity ? [] : new SchemaComparison(options).compare(reader.root, writer.root),
};
