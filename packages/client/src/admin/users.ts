/** Users who log in by SCRAM. The cluster gets a salted password, of which it keeps what checks a login (KIP-554). */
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
import { throwIfError, brokerError } from '../kafka-error.ts';
import type { AdminOptions } from './items.ts';

export interface ScramUser {
  readonly user: string;
  readonly credentials: readonly { readonly mechanism: ScramMechanism; readonly iterations: number }[];
}

export interface NewPassword {
  readonly password: string;
  /** Default: SCRAM-SHA-512. Other mechanisms of the user stay as they are. */
  readonly mechanism?: ScramMechanism | undefined;
  /** What a guess costs, 4,096 to 16,384; default 4,096. */
  readonly iterations?: number | undefined;
}

export async function listScramUsers(cluster: Cluster, options: AdminOptions): Promise<ScramUser[]> {
  const response = await cluster.request(routeTo.anyBroker, DescribeUserScramCredentials, { users: null }, options);
  throwIfError('Cannot list users', response.errorCode, response.errorMessage);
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

export async function setScramPassword(
  cluster: Cluster,
  wanted: NewPassword & { readonly user: string },
  options: AdminOptions,
): Promise<void> {
  const { user: name, password, mechanism = 'SCRAM-SHA-512', iterations = storedIterations.min } = wanted;
  const salting = { salt: cluster.world.random.bytes(20), iterations };
  const salted = await saltedPassword(scramHashes[mechanism], password, salting);
  const upsertion = { name, mechanism: scramNumbers[mechanism], saltedPassword: salted, ...salting };
  await alter(cluster, { deletions: [], upsertions: [upsertion] }, options);
}

export async function deleteScramUser(cluster: Cluster, user: string, options: AdminOptions): Promise<void> {
  const found = (await listScramUsers(cluster, options)).find((one) => one.user === user);
  if (found === undefined) throw brokerError(`No user ${user}`, ErrorCode.RESOURCE_NOT_FOUND);
  const deletions = found.credentials.map(({ mechanism }) => ({ name: user, mechanism: scramNumbers[mechanism] }));
  await alter(cluster, { deletions, upsertions: [] }, options);
}

type Changes = Parameters<typeof AlterUserScramCredentials.request.encode>[0];

async function alter(cluster: Cluster, changes: Changes, options: AdminOptions): Promise<void> {
  const { results } = await cluster.request(routeTo.controller, AlterUserScramCredentials, changes, options);
  for (const { user, errorCode, errorMessage } of results) {
    throwIfError(`Cannot change user ${user}`, errorCode, errorMessage);
  }
}
