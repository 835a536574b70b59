/** A Protobuf file before linking. As in protoc, the syntax tree is a file descriptor whose names are unresolved. */
import type * as wkt from '@bufbuild/protobuf/wkt';
import { InvalidSchemaError } from '../format.ts';

/** An identifier or a number as written, the bytes of a string literal, or the fields of an aggregate. */
export type OptionValue = string | Buffer | readonly Option[];

export interface Option {
  /** The path to the field. An extension is written `(a.b)` in an option's name, and `[a.b]` in an aggregate. */
  readonly name: readonly string[];
  readonly value: OptionValue;
}

/** A part of a file descriptor that can have options. */
export type Element =
  | wkt.FileDescriptorProto
  | wkt.DescriptorProto
  | wkt.DescriptorProto_ExtensionRange
  | wkt.FieldDescriptorProto
  | wkt.OneofDescriptorProto
  | wkt.EnumDescriptorProto
  | wkt.EnumValueDescriptorProto
  | wkt.ServiceDescriptorProto
  | wkt.MethodDescriptorProto;

export interface SourceFile {
  /** Names the file in errors. */
  readonly origin: string;
  readonly proto: wkt.FileDescriptorProto;
  /** The line of each element and option. Empty for a descriptor. */
  readonly lines: Map<object, number>;
  /** The options of each element in their text form, including `default` and `json_name`. */
  readonly options: Map<Element, readonly Option[]>;
  /** The entry message of each field that is written as `map<K, V>`. */
  readonly maps: Map<wkt.FieldDescriptorProto, wkt.DescriptorProto>;
}

export const maxFieldNumber = 2 ** 29 - 1;
export const maxEnumNumber = 2 ** 31 - 1;

export function sourceFile(origin: string, proto: wkt.FileDescriptorProto): SourceFile {
  return { origin, proto, lines: new Map(), options: new Map(), maps: new Map() };
}

export function invalid(origin: string, line: number | undefined, problem: string): InvalidSchemaError {
  const text = problem.length > 600 ? `${problem.slice(0, 300)}...${problem.slice(-300)}` : problem;
  return new InvalidSchemaError(`invalid ${origin}${line === undefined ? '' : ` at line ${line}`}: ${text}`);
}

/** Rejects the file because of one of its elements or options. */
export function fail(file: SourceFile, part: object, problem: string): never {
  throw invalid(file.origin, file.lines.get(part), problem);
}

export function isIdentifier(text: string): boolean {
  return /^[A-Za-z_]\w*$/.test(text);
}

export function defaultJsonName(fieldName: string): string {
  return fieldName.replace(/_+(.?)/g, (_, letter: string) => letter.toUpperCase());
}

export function mapEntryName(fieldName: string): string {
  return `${defaultJsonName(`_${fieldName}`)}Entry`;
}

/** False for the synthetic oneof of a proto3 `optional` field. */
export function isInOneof(field: wkt.FieldDescriptorProto): boolean {
  return Object.hasOwn(field, 'oneofIndex') && !field.proto3Optional;
}

/** Sorts in place. The sort is stable and independent of the locale. */
export function sortBy<T>(items: T[], key: (item: T) => string | number): T[] {
  return items.sort((a, b) => Number(key(a) > key(b)) - Number(key(a) < key(b)));
}
