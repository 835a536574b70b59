/**
 * The admin API is described once, as JSON Schemas: its OpenAPI document is made from them, requests are checked by
 * them, and their types are what the brokers and the page work with.
 */
import { Type, type Static, type TSchema } from 'typebox';

/** The type of what a schema describes. Nothing in it is changed, and what may be left out may be undefined. */
export type Shape<S extends TSchema> = Fixed<Static<S>>;

type Fixed<T> = T extends object ? { readonly [K in keyof T]: Fixed<T[K]> | MaybeMissing<T, K> } : T;

/** An index signature (`string extends K`) has only values that are there. */
type MaybeMissing<T, K extends keyof T> = string extends K ? never : object extends Pick<T, K> ? undefined : never;

export const orNull = <S extends TSchema>(schema: S, options: { description?: string } = {}) =>
  Type.Union([schema, Type.Null()], options);

/** In a request, where `orNull` would have null taken for an empty text. */
export const textOrNull = (description?: string) =>
  Type.Unsafe<string | null>({ type: ['string', 'null'], ...(description !== undefined && { description }) });

export const oneOf = <const T extends readonly string[]>(values: T, description?: string) =>
  Type.Unsafe<T[number]>({ type: 'string', enum: values, ...(description !== undefined && { description }) });

export const count = (description?: string) =>
  Type.Integer({ minimum: 0, ...(description !== undefined && { description }) });

export const time = (description: string) => Type.Number({ description: `${description}, in milliseconds since 1970` });
