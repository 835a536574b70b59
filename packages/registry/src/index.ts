export type { RegistryRequest, RegistryResponse } from './messages.ts';
export type { RegistryRecord, RegistryStore } from './registry-store.ts';
export { maxRequestBytes } from './core/limits.ts';
export { SchemaRegistryApi } from './schema-registry-api.ts';
export { TopicStore } from './topic-store.ts';
