export type { Permissions, RegistryOperation, RegistryRequest, RegistryResponse } from './messages.ts';
export type { RegistryRecord, RegistryStore } from './registry-store.ts';
