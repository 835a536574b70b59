/** The parts of an Avro schema that determine which values it accepts. */

export const primitives = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const;

export interface Name {
  /** The name without its namespace. */
  readonly name: string;
  readonly fullName: string;
  /** Full names. */
  readonly aliases: readonly string[];
}

interface Field {
  readonly name: string;
  readonly aliases: readonly string[];
  readonly type: AvroType;
  readonly hasDefault: boolean;
}

export type RecordType = Name & { readonly kind: 'record'; readonly fields: Map<string, Field> };
export type EnumType = Name & { readonly kind: 'enum'; readonly symbols: Set<string>; readonly hasDefault: boolean };
export type NamedType = RecordType | EnumType | (Name & { readonly kind: 'fixed'; readonly size: number });
/** The keys of `branches` are the results of {@link typeName}. */
export type UnionType = { readonly kind: 'union'; readonly branches: Map<string, AvroType> };

export type AvroType =
  | { readonly kind: (typeof primitives)[number] }
  | { readonly kind: 'array' | 'map'; readonly element: AvroType }
  | UnionType
  | NamedType;

/** Returns the name that distinguishes a type from the other branches of a union, such as `record shop.Order`. */
export function typeName(type: AvroType): string {
  return 'fullName' in type ? `${type.kind} ${type.fullName}` : type.kind;
}
