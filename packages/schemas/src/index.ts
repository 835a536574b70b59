/** A schema registry client with typed serdes. Only the exports of this file are public API. */
export type { AvroInput, AvroSchema, AvroValue } from './avro/inference.ts';
export type { DynamicSerdeOptions } from './dynamic-serde.ts';
export { parseExactJson } from './exact-json.ts';
export type { JsonValidator } from './json/json-format.ts';
export type { ProtobufInput, ProtobufSchema } from './protobuf/inference.ts';
export type { ProtobufSerdeOptions } from './protobuf/protobuf-format.ts';
export type {
  CompatibilityLevel,
  CompatibilityResult,
  RegistryConfig,
  RegistryMode,
  Schema,
  SchemaReference,
  SchemaType,
  SchemaVersion,
} from './resources.ts';
export { SchemaRegistry } from './schema-registry.ts';
export { SchemaRegistryError, type SchemaRegistryOptions } from './transport.ts';
export type { SerdeOptions } from './typed-serde.ts';
