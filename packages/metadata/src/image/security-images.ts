/** The ACLs, SCRAM credentials and delegation tokens in a metadata image. */
import type {
  AccessControlEntryRecord,
  ContentOf,
  DelegationTokenRecord,
  UserScramCredentialRecord,
} from '../metadata-record.ts';
import { PersistentMap } from '../persistent-map.ts';

export type AclImage = ContentOf<AccessControlEntryRecord>;
export type ScramCredentialImage = ContentOf<UserScramCredentialRecord>;
export type DelegationTokenImage = ContentOf<DelegationTokenRecord>;

/** Returns the key under which the image stores a SCRAM credential. */
export function scramKey(mechanism: number, name: string): string {
  return `${mechanism}:${name}`;
}

export class ScramImage {
  static readonly empty = new ScramImage(PersistentMap.empty());

  /** Keyed by `scramKey()`. */
  readonly credentials: PersistentMap<string, ScramCredentialImage>;

  constructor(credentials: PersistentMap<string, ScramCredentialImage>) {
    this.credentials = credentials;
  }

  get(mechanism: number, name: string): ScramCredentialImage | undefined {
    return this.credentials.get(scramKey(mechanism, name));
  }
}
