/** The decoder fuzzer, and the tools with which other fuzzers build requests. */
export { fuzzDecoders } from './fuzz-decoders.ts';
export { mutate } from './mutate.ts';
export { sampleValue } from './sample-value.ts';
