/** Unpublished parts of the test kit, for tests in this repository that configure each node themselves. */
export { Links } from './process/links.ts';
export { produceBatches } from './produce-batches.ts';
export { TestNode } from './test-node.ts';
