/**
 * The functions for declaring message fields. There is one per wire type, and each returns a plain description.
 *
 *   string({ since: 8, nullable: true, default: null })   array({ index: int32(), ... })   struct({ ... }, { tag: 1 })
 *
 * Nothing is validated or compiled here, because a broker declares about 2,000 fields at startup.
 *
 * Each field carries three TypeScript types: the decoded type (`Value`), the encoder's input type (`Input`), and
 * whether the input is optional (`Omittable`, true if the field has a default, a tag or a version range). The mapped
 * types only read these properties, so they need no inference.
 */
import type { Chunks, Uuid } from '@tidelog/base';

export type Kind =
  | 'int8'
  | 'int16'
  | 'int32'
  | 'int64'
  | 'uint16'
  | 'uint32'
  | 'float64'
  | 'bool'
  | 'string'
  | 'uuid'
  | 'bytes'
  | 'records'
  | 'array'
  | 'struct';

export interface FieldOptions {
  /** The first version that has the field. Defaults to the message's first version. */
  readonly since?: number;
  /** The last version that has the field. */
  readonly until?: number;
  /** The field is nullable in every version. */
  readonly nullable?: true;
  /** The first version in which the field is nullable. */
  readonly nullableSince?: number;
  /** The value used when the field is absent or omitted. Defaults to zero, false or empty, depending on the type. */
  readonly default?: number | boolean | string | null;
  /** Makes this a tagged field with the given tag. It is written only if it differs from its default. */
  readonly tag?: number;
  /**
   * If set, the encoder silently drops the value in versions that lack the field. Otherwise encoding a request with a
   * non-default value fails in those versions.
   */
  readonly ignorable?: true;
  /** Keeps the non-compact encoding in flexible versions. Used for the client ID in the request header. */
  readonly neverFlexible?: true;
}

export interface Field<Value = unknown, Input = unknown, Omittable extends boolean = boolean> {
  readonly kind: Kind;
  readonly options: FieldOptions;
  readonly element: Field | undefined;
  readonly fields: Fields | undefined;
  /** Exists only for type inference and is never set at runtime. */
  readonly types: { readonly value: Value; readonly input: Input; readonly omittable: Omittable };
}

export interface Fields {
  readonly [name: string]: Field;
}

type NullOf<O> = O extends { nullable: true } | { nullableSince: number } ? null : never;
type OmittableOf<O> = O extends { default: unknown } | { tag: number } | { since: number } | { until: number }
  ? true
  : false;
type Scalar<T, O> = Field<T | NullOf<O>, T | NullOf<O>, OmittableOf<O>>;

type OmittableKeys<F extends Fields> = { [K in keyof F]: F[K]['types']['omittable'] extends true ? K : never }[keyof F];

/** The decoded type of these fields. Every field is present, regardless of the version. */
export type ValueOfFields<F extends Fields> = { -readonly [K in keyof F]: F[K]['types']['value'] };

/** The encoder's input type for these fields. */
export type InputOfFields<F extends Fields> = {
  readonly [K in Exclude<keyof F, OmittableKeys<F>>]: F[K]['types']['input'];
} & {
  readonly [K in OmittableKeys<F>]?: F[K]['types']['input'] | undefined;
};

const noOptions: FieldOptions = {};

function field<V, I, O extends boolean>(
  kind: Kind,
  options: FieldOptions | undefined,
  element?: Field,
  fields?: Fields,
): Field<V, I, O> {
  return { kind, options: options ?? noOptions, element, fields } as unknown as Field<V, I, O>;
}

export function int8<const O extends FieldOptions>(options?: O): Scalar<number, O> {
  return field('int8', options);
}

export function int16<const O extends FieldOptions>(options?: O): Scalar<number, O> {
  return field('int16', options);
}

export function int32<const O extends FieldOptions>(options?: O): Scalar<number, O> {
  return field('int32', options);
}

/** An int64, represented as a number. It is exact up to 2^53 - 1 and saturates above that (see byte-reader.ts). */
export function int64<const O extends FieldOptions>(options?: O): Scalar<number, O> {
  return field('int64', options);
}

export function uint16<const O extends FieldOptions>(options?: O): Scalar<number, O> {
  return field('uint16', options);
}

export function uint32<const O extends FieldOptions>(options?: O): Scalar<number, O> {
  return field('uint32', options);
}

export function float64<const O extends FieldOptions>(options?: O): Scalar<number, O> {
  return field('float64', options);
}

export function boolean<const O extends FieldOptions>(options?: O): Scalar<boolean, O> {
  return field('bool', options);
}

export function string<const O extends FieldOptions>(options?: O): Scalar<string, O> {
  return field('string', options);
}

/** A UUID: 16 bytes on the wire, and a 22-character base64url string in memory. */
export function uuid<const O extends FieldOptions>(options?: O): Scalar<Uuid, O> {
  return field('uuid', options);
}

/** A byte array. The decoded Buffer shares memory with the received frame. */
export function bytes<const O extends FieldOptions>(options?: O): Scalar<Buffer, O> {
  return field('bytes', options);
}

/** Record batches, which are treated as opaque bytes and passed through by reference. */
export function records<const O extends FieldOptions>(options?: O): Scalar<Chunks, O> {
  return field('records', options);
}

/** A nested struct. */
export function struct<F extends Fields, const O extends FieldOptions>(
  fields: F,
  options?: O,
): Field<ValueOfFields<F> | NullOf<O>, InputOfFields<F> | NullOf<O>, OmittableOf<O>> {
  return field('struct', options, undefined, fields);
}

/** An array of scalars (`array(int32())`) or of structs (`array({ ... })`). */
export function array<E extends Field, const O extends FieldOptions>(
  element: E,
  options?: O,
): Field<E['types']['value'][] | NullOf<O>, readonly E['types']['input'][] | NullOf<O>, OmittableOf<O>>;
export function array<F extends Fields, const O extends FieldOptions>(
  fields: F,
  options?: O,
): Field<ValueOfFields<F>[] | NullOf<O>, readonly InputOfFields<F>[] | NullOf<O>, OmittableOf<O>>;
export function array(element: Field | Fields, options?: FieldOptions): Field {
  return isField(element)
    ? field('array', options, element)
    : field('array', options, field('struct', undefined, undefined, element));
}

function isField(element: Field | Fields): element is Field {
  return typeof element.kind === 'string';
}
