/**
 * An incremental encoder for messages whose arrays are so long that encoding them at once would block the event loop.
 * It is a generator that yields after each element of an array of structs. A struct without such arrays is written all
 * at once by the regular codec.
 */
import type { Steps } from '@tidelog/base';
import { closureCodec, fieldWriter, tagsWriter, type Write } from './closure-codec.ts';
import { defaultOf, methodOf, rejectStruct, type Codec, type Struct } from './codec.ts';
import { codeGenerationAllowed, compiledCodec } from './compiled-codec.ts';
import type { FieldPlan, StructPlan, ValuePlan } from './plan.ts';
import type { Writer } from './writer.ts';

/** An encoder that yields after each array element. The output accumulates in the writer. */
export type SteppedEncode = (writer: Writer, value: unknown, visitor?: ElementVisitor) => Steps;

/** Receives each element of each array of structs, with the struct that has the array. */
export interface ElementVisitor {
  visit(element: Struct, parent: Struct): void;
}

/** Encodes one field. For an array of structs, returns a generator that yields after each element. */
type EncodeField = (writer: Writer, struct: Struct, visitor?: ElementVisitor) => Steps | void;

export function steppedEncoder(struct: StructPlan): SteppedEncode {
  const parts = struct.fields
    .filter((field) => field.tag < 0 || !field.present)
    .map((field): EncodeField => (listedStruct(field) === undefined ? fieldWriter(field) : listEncoder(field)));
  const writeTags = tagsWriter(struct);
  return function* (writer, given, visitor) {
    if (given === null || typeof given !== 'object') rejectStruct(given);
    const value = given as Struct;
    for (const part of parts) {
      const steps = part(writer, value, visitor);
      if (steps !== undefined) yield* steps;
    }
    writeTags(writer, value);
  };
}

function listEncoder(field: FieldPlan): EncodeField {
  const count = methodOf(field) as 'count';
  const struct = listedStruct(field) as StructPlan;
  const hasLists = struct.fields.some((inner) => listedStruct(inner) !== undefined);
  const encode = hasLists ? steppedEncoder(struct) : undefined;
  const write = hasLists ? undefined : wholeWriter(struct);
  return function* (writer, value, visitor) {
    const given = value[field.name];
    const list = (given === undefined && field.omittable ? defaultOf(field) : given) as readonly unknown[];
    const length = writer[count](list);
    for (let i = 0; i < length; i++) {
      const element = list[i];
      if (encode !== undefined) yield* encode(writer, element, visitor);
      write?.(writer, element);
      visitor?.visit(element as Struct, value);
      yield;
    }
  };
}

/** Returns the element plan if the field is an untagged array of non-nullable structs in this version. */
export function listedStruct(field: FieldPlan): StructPlan | undefined {
  const element: ValuePlan | undefined = field.present && field.tag < 0 ? field.element : undefined;
  return element?.nullable === false ? element.struct : undefined;
}

function wholeWriter(struct: StructPlan): Write {
  const codec = structCodec(struct);
  return (writer, value) => codec.encode(writer, value);
}

/** Returns the regular codec for one struct. */
export function structCodec(struct: StructPlan): Codec {
  const plan = { name: '', version: 0, root: struct };
  return codeGenerationAllowed() ? compiledCodec(plan) : closureCodec(plan);
}
