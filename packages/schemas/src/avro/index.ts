/** The parts of the Avro implementation that the registry and the console use. */
export { AvroParser, AvroSchemaError, integerOf, parseAvro } from './avro-parser.ts';
export { avroReader } from './avro-reader.ts';
export {
  branchName,
  promotions,
  typeName,
  type AvroType,
  type EnumType,
  type RecordType,
  type UnionType,
} from './avro-types.ts';
export { logicalTypeOf } from './logical-types.ts';
