/** The decoder fuzzer, the tools with which other tests build requests, and the digests of Kafka's definitions. */
export { fuzzDecoders } from './fuzz-decoders.ts';
export { mutate } from './mutate.ts';
export { factsOf, type ReferenceMessage } from './reference-messages.ts';
export { sampleValue } from './sample-value.ts';
export { gapBatches, sparseBatch } from './skipping-batches.ts';
