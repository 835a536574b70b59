/**
 * Manages SCRAM credentials (KIP-554). The client sends only the salted password, from which the cluster derives the
 * keys it stores.
 */
import { AlterUserScramCredentials, DescribeUserScramCredentials, ErrorCode } from '@tidelog/protocol';
import {
  saltedPassword,
  scramHashes,
  scramMechanisms,
  scramNumbers,
  storedIterations,
  type ScramMechanism,
} from '@tidelog/security/sasl';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError } from '../kafka-error.ts';
import { asVoid, outcomeOf, unwrap, type AdminOptions } from './items.ts';

/** A user and the SCRAM mechanisms that it has credentials for. */
export interface ScramUser {
  /** The user name. */
  readonly user: string;
  /** The mechanism and iteration count of each credential. */
  readonly credentials: readonly { readonly mechanism: ScramMechanism; readonly iterations: number }[];
}

/** A SCRAM password to set. */
export interface NewScramCredential {
  /** The plaintext password. Only a salted hash of it is sent to the broker. */
  readonly password: string;
  /**
   * The mechanism that the password is for. The user's credentials for other mechanisms are unchanged.
   * @defaultValue `'SCRAM-SHA-512'`
   */
  readonly mechanism?: ScramMechanism | undefined;
  /**
   * The PBKDF2 iteration count, from 4,096 to 16,384.
   * @defaultValue 4096
   */
  readonly iterations?: number | undefined;
}

export async function describeUserScramCredentials(cluster: Cluster, options: AdminOptions): Promise<ScramUser[]> {
  const response = await cluster.request(routeTo.anyBroker, DescribeUserScramCredentials, { users: null }, options);
  throwIfError('Cannot describe the SCRAM credentials', response.errorCode, response.errorMessage);
  return response.results
    .map(({ user, credentialInfos }) => ({
      user,
      credentials: credentialInfos.flatMap(({ mechanism, iterations }) => {
        const name = scramMechanisms[mechanism];
        return name === undefined ? [] : [{ mechanism: name, iterations }];
      }),
    }))
    .sort((one, other) => (one.user < other.user ? -1 : 1));
}

export async function alterUserScramCredentials(
  cluster: Cluster,
  changes: Readonly<Record<string, NewScramCredential | null>>,
  options: AdminOptions,
): Promise<void> {
  const entries = Object.entries(changes);
  const deleted = entries.flatMap(([user, credential]) => (credential === null ? [user] : []));
  const existing = deleted.length === 0 ? [] : await describeUserScramCredentials(cluster, options);
  const deletions = existing
    .filter(({ user }) => deleted.includes(user))
    .flatMap(({ user: name, credentials }) =>
      credentials.map((one) => ({ name, mechanism: scramNumbers[one.mechanism] })),
    );
  const upsertions = await Promise.all(
    entries.flatMap(([name, credential]) => (credential === null ? [] : [upsertionOf(cluster, name, credential)])),
  );
  const request = { deletions, upsertions };
  const { results } = await cluster.request(routeTo.controller, AlterUserScramCredentials, request, options);
  const unknown = deleted
    .filter((name) => !existing.some(({ user }) => user === name))
    .map((user) => ({ user, errorCode: ErrorCode.RESOURCE_NOT_FOUND, errorMessage: 'the user has no credentials' }));
  const responses = [...results, ...unknown].map((one) => ({ ...one, name: one.user, result: undefined }));
  unwrap(outcomeOf('Cannot alter the SCRAM credentials of user', responses), asVoid);
}

async function upsertionOf({ world }: Cluster, name: string, credential: NewScramCredential) {
  const { password, mechanism = 'SCRAM-SHA-512', iterations = storedIterations.min } = credential;
  const salting = { salt: world.random.bytes(20), iterations };
  const salted = await saltedPassword(scramHashes[mechanism], password, salting);
  return { name, mechanism: scramNumbers[mechanism], saltedPassword: salted, ...salting };
}
