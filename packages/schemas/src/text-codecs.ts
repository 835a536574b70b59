/** The parts of `registry.dynamic` that the console uses. It fetches schemas itself, with its user's permissions. */
export { avroCodec } from './avro/avro-format.ts';
export { jsonCodec } from './json/json-format.ts';
export { frame } from './wire-format.ts';
export { fetchReferences } from './registry-client.ts';
