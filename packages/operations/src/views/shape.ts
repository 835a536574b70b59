/**
 * Helpers for the admin API's JSON Schemas. The schemas are the single source of the OpenAPI document, of request
 * validation, and of the TypeScript types that the broker and the web console use.
 */
import { Type, type Static, type TSchema } from 'typebox';

/** The deeply readonly type of a schema. Optional properties may also be undefined. */
export type Shape<S extends TSchema> = Fixed<Static<S>>;

type Fixed<T> = T extends object ? { readonly [K in keyof T]: Fixed<T[K]> | MaybeMissing<T, K> } : T;

/** Adds `undefined` for an optional property, but not for an index signature (`string extends K`). */
type MaybeMissing<T, K extends keyof T> = string extends K ? never : object extends Pick<T, K> ? undefined : never;

export const orNull = <S extends TSchema>(schema: S, options: { description?: string } = {}) =>
  Type.Union([schema, Type.Null()], options);

/**
 * A nullable string schema for requests. Do not use `orNull` in a request schema for strings, because validation would
 * then coerce null to an empty string.
 */
export const textOrNull = (description?: string) =>
  Type.Unsafe<string | null>({ type: ['string', 'null'], ...(description !== undefined && { description }) });

export const oneOf = <const T extends readonly string[]>(values: T, description?: string) =>
  Type.Unsafe<T[number]>({ type: 'string', enum: values, ...(description !== undefined && { description }) });

export const count = (description?: string) =>
  Type.Integer({ minimum: 0, ...(description !== undefined && { description }) });

export const time = (description: string) =>
  Type.Number({ description: `${description}, in milliseconds since the Unix epoch` });
