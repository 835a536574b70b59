/**
 * An incremental decoder for messages that are too large to decode without blocking the event loop. It yields after
 * each element of a top-level array of structs. The regular codec reads each element at once.
 */
import type { Steps } from '@tidelog/base';
import { fieldReader, tagsReader } from './closure-codec.ts';
import { methodOf, type Struct } from './codec.ts';
import type { FieldPlan, StructPlan, ValuePlan } from './plan.ts';
import type { Reader } from './reader.ts';
import { listedStruct, structCodec } from './stepped-encoder.ts';

export type SteppedDecode = (reader: Reader) => Steps<unknown>;

export function steppedDecoder(struct: StructPlan): SteppedDecode {
  const fields = struct.fields.map((field) => ({
    name: field.name,
    read: fieldReader(field),
    list: listDecoder(field),
  }));
  const readTags = tagsReader(struct);
  return function* (reader) {
    const value: Struct = {};
    for (const { name, read, list } of fields) value[name] = list === undefined ? read(reader) : yield* list(reader);
    readTags(reader, value);
    return value;
  };
}

/** Returns undefined unless the field is an array of structs. */
function listDecoder(field: FieldPlan): SteppedDecode | undefined {
  const struct = listedStruct(field);
  if (struct === undefined) return undefined;
  const count = methodOf(field) as 'count';
  const { minSize, weight } = field.element as ValuePlan;
  const codec = structCodec(struct);
  return function* (reader) {
    const length = reader[count](minSize, weight + 8);
    if (length < 0) return null;
    const list: unknown[] = [];
    while (list.length < length) {
      list.push(codec.decode(reader));
      yield;
    }
    return list;
  };
}
