import { rawJson, sortProperties } from '../../core/json.ts';
import { InvalidSchemaError, type ParsedSchema, type SchemaFormat } from '../format.ts';
import { AvroComparison } from './avro-compatibility.ts';
import { AvroParser } from './avro-parser.ts';
import type { AvroType } from './avro-types.ts';

export interface AvroSchema extends ParsedSchema {
  readonly type: AvroType;
}

export const avroFormat: SchemaFormat<AvroSchema> = {
  parse({ text, references }, budget) {
    const parser = new AvroParser(budget);
    for (const reference of references) {
      try {
        parser.parse(reference.text);
      } catch (error) {
        if (!(error instanceof InvalidSchemaError)) throw error;
        throw new InvalidSchemaError(`in reference '${reference.name}': ${error.message}`);
      }
    }
    const { type, json, violation } = parser.parse(text);
    const inlined = references.length > 0 ? parser.inline(text) : undefined;
    return { type, violation, ...print(json), resolved: inlined === undefined ? undefined : print(inlined) };
  },

  compare: (reader, writer, { budget }) => new AvroComparison(budget).run(reader.type, writer.type),
};

function print(json: unknown): ParsedSchema {
  return { canonical: JSON.stringify(json), normalized: JSON.stringify(json, normalize) };
}

/** The attributes that Avro defines, which stay in front of the sorted custom ones. */
const leading = ['type', 'name', 'namespace', 'doc', 'fields', 'symbols', 'items', 'values', 'size', 'default'];

/** A replacer that removes the differences in the order of attributes and in the spelling of fractions. */
function normalize(key: string, value: unknown): unknown {
  if (rawJson.isRawJSON(value)) {
    const number = Number(value.rawJSON);
    return /[.e]/i.test(value.rawJSON) && Math.abs(number) < 2 ** 53 && !Object.is(number, -0) ? number : value;
  }
  const sorted = sortProperties(key, value);
  if (sorted === value) return value;
  const object = sorted as Record<string, unknown>;
  const isField = /^\d+$/.test(key) && 'name' in object && !['fields', 'symbols', 'size'].some((own) => own in object);
  const first = (isField ? ['name', ...leading] : leading).map((name) => [name, object[name]]);
  return { ...Object.fromEntries(first), ...object };
}
