/** The records of the registry's topic. Values are JSON, and {@link encodeKey} is the only encoding of keys. */
import type { SchemaType } from '../formats/format.ts';
import type { RegistryRecord } from '../registry-store.ts';

interface SubjectVersion {
  readonly subject: string;
  readonly version: number;
}

export interface Reference extends SubjectVersion {
  readonly name: string;
}

/** Version numbers restart after a hard deletion, so only the ID fixes the meaning of a reference. */
export interface ResolvedReference extends Reference {
  readonly id: number;
}

export interface SchemaContent {
  readonly type: SchemaType;
  readonly text: string;
  readonly references: readonly ResolvedReference[];
  /** The JSON text of `{ metadata, ruleSet }`. As text, it takes no more memory than the registry accounts for. */
  readonly contract?: string | undefined;
}

/** Hard deletion removes only the content, so that the ID stays bound. Only a purge removes the record. */
export interface Schema {
  /** The SHA-256 hash of the content. */
  readonly fingerprint: string;
  readonly normalizedFingerprint: string;
  readonly guid: string;
  readonly content?: SchemaContent | undefined;
}

export interface LiveSchema extends Schema {
  readonly content: SchemaContent;
}

export interface Version extends SubjectVersion {
  readonly id: number;
  readonly deleted: boolean;
}

export const compatibilityLevels = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const;

export interface Config {
  readonly compatibilityLevel?: (typeof compatibilityLevels)[number];
  readonly compatibilityPolicy?: 'STRICT' | 'LENIENT';
  /** The name of a metadata property. Only versions that agree on its value are compared. */
  readonly compatibilityGroup?: string;
  readonly normalize?: boolean;
}

export const modes = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT'] as const;
export type Mode = (typeof modes)[number];

/** The last record of every batch. */
export interface Commit {
  /** The offset of the batch. */
  readonly offset: number;
  /** Identifies the append, so that a writer can recognize its own batch. */
  readonly token: string;
  /** Preserves the highest ID even if the record of that schema is lost. */
  readonly highestId: number;
  /** The store's lowest ID at the time. `highestId` includes the IDs that were skipped because of it. */
  readonly minNextId: number;
}

/** The subject under which the global configuration and mode are stored. No real subject is empty. */
export const globalScope = '';

export interface Values {
  schema: Schema;
  version: Pick<Version, 'id' | 'deleted'>;
  config: Config;
  mode: Mode;
  commit: Commit;
  /** The highest ID whose record was purged. */
  purged: number;
}

export type Key =
  | readonly [kind: 'schema', id: number]
  | readonly [kind: 'version', subject: string, version: number]
  | readonly [kind: 'config' | 'mode', subject: string]
  | readonly [kind: 'commit' | 'purged'];

/** The new value of a key, or undefined to remove the key. */
export interface Change {
  readonly key: Key;
  readonly data: Values[keyof Values] | undefined;
}

/** A record's value. `owner` is the principal that the record's size is charged to. */
export interface Envelope {
  readonly owner: string;
  readonly data: unknown;
}

export function change<K extends Key>(key: K, data: Values[K[0]] | undefined): Change {
  return { key, data };
}

export function encodeKey(key: Key): string {
  return JSON.stringify(key);
}

export function encodeRecord({ key, data }: Change, owner: string): RegistryRecord {
  return { key: encodeKey(key), value: data === undefined ? null : JSON.stringify({ owner, data } satisfies Envelope) };
}
