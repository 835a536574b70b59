/**
 * Manages delegation tokens (KIP-48), which are temporary credentials for jobs that must not hold a password. A job
 * authenticates as the token's owner with SCRAM: `{ mechanism, username: tokenId, password: hmac, isToken: true }`.
 */
import {
  CreateDelegationToken,
  DescribeDelegationToken,
  ExpireDelegationToken,
  RenewDelegationToken,
} from '@tidelog/protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { routeTo } from '../cluster/target.ts';
import { throwIfError, KafkaError } from '../kafka-error.ts';
import type { AdminOptions } from './items.ts';

/** A delegation token. To authenticate with it, use `tokenId` as the SCRAM username and `hmac` as the password. */
export interface DelegationToken {
  /** The token's ID. Clients use it as the SCRAM username. */
  readonly tokenId: string;
  /** The token's secret in base64. Clients use it as the SCRAM password. */
  readonly hmac: string;
  /** The principal that the token authenticates as, such as `User:alice`. */
  readonly owner: string;
  /** The principal that created the token. */
  readonly requester: string;
  /** The principals other than the owner that may renew or expire the token. */
  readonly renewers: readonly string[];
  /** When the token was created. */
  readonly issuedAt: Date;
  /** When the token expires unless it is renewed. */
  readonly expiresAt: Date;
  /** The end of the token's maximum lifetime. Renewals cannot extend it beyond this time. */
  readonly renewableUntil: Date;
}

/** The settings of a delegation token to create. */
export interface NewDelegationToken {
  /**
   * The principal that the token authenticates as. Naming another user requires the `CREATE_TOKENS` permission on that
   * user (KIP-373).
   * @defaultValue the authenticated principal
   */
  readonly owner?: string | undefined;
  /** The principals other than the owner that may renew or expire the token. */
  readonly renewers?: readonly string[] | undefined;
  /**
   * How long the token can be renewed, in milliseconds from its creation.
   * @defaultValue the cluster's `delegation.token.max.lifetime.ms`
   */
  readonly maxLifetimeMs?: number | undefined;
}

/** Options for `Admin.describeDelegationToken`. */
export interface DescribeTokensOptions extends AdminOptions {
  /** Returns only the tokens of these owners, for example `['User:alice']`. */
  readonly owners?: readonly string[] | undefined;
}

/** Options for `Admin.renewDelegationToken` and `Admin.expireDelegationToken`. */
export interface TokenPeriodOptions extends AdminOptions {
  /** The time from now until the token expires, in milliseconds. The default depends on the method. */
  readonly periodMs?: number | undefined;
}

const unlimited = -1;

export async function createDelegationToken(
  cluster: Cluster,
  wanted: NewDelegationToken,
  options: AdminOptions,
): Promise<DelegationToken> {
  const { owner, renewers = [], maxLifetimeMs = unlimited } = wanted;
  const principal = owner === undefined ? undefined : partsOf(owner);
  const request = {
    ownerPrincipalType: principal?.principalType ?? null,
    ownerPrincipalName: principal?.principalName ?? null,
    renewers: renewers.map(partsOf),
    maxLifetimeMs,
  };
  const response = await cluster.request(routeTo.controller, CreateDelegationToken, request, options);
  throwIfError('Cannot create the delegation token', response.errorCode);
  const { issueTimestampMs, expiryTimestampMs, maxTimestampMs } = response;
  const times = { issueTimestamp: issueTimestampMs, expiryTimestamp: expiryTimestampMs, maxTimestamp: maxTimestampMs };
  return tokenOf({ ...response, ...times, renewers: request.renewers });
}

export async function describeDelegationToken(
  cluster: Cluster,
  { owners, ...options }: DescribeTokensOptions,
): Promise<DelegationToken[]> {
  const request = { owners: owners?.map(partsOf) ?? null };
  const { errorCode, tokens } = await cluster.request(routeTo.anyBroker, DescribeDelegationToken, request, options);
  throwIfError('Cannot describe the delegation tokens', errorCode);
  return tokens.map(tokenOf);
}

export async function renewDelegationToken(
  cluster: Cluster,
  hmac: string,
  { periodMs = unlimited, ...options }: TokenPeriodOptions,
): Promise<Date> {
  const request = { hmac: Buffer.from(hmac, 'base64'), renewPeriodMs: periodMs };
  const response = await cluster.request(routeTo.controller, RenewDelegationToken, request, options);
  throwIfError('Cannot renew the delegation token', response.errorCode);
  return new Date(response.expiryTimestampMs);
}

export async function expireDelegationToken(
  cluster: Cluster,
  hmac: string,
  { periodMs = unlimited, ...options }: TokenPeriodOptions,
): Promise<Date | null> {
  const request = { hmac: Buffer.from(hmac, 'base64'), expiryTimePeriodMs: periodMs };
  const response = await cluster.request(routeTo.controller, ExpireDelegationToken, request, options);
  throwIfError('Cannot expire the delegation token', response.errorCode);
  // Return null for a token that is removed immediately, because not all brokers report an expiry time in that case.
  // Apache Kafka does.
  return periodMs < 0 ? null : new Date(response.expiryTimestampMs);
}

interface Parts {
  readonly principalType: string;
  readonly principalName: string;
}

function partsOf(principal: string): Parts {
  const at = principal.indexOf(':');
  if (at > 0) return { principalType: principal.slice(0, at), principalName: principal.slice(at + 1) };
  throw new KafkaError(
    'INVALID_ARGUMENT',
    `Invalid principal "${principal}": expected <type>:<name>, for example User:alice`,
  );
}

interface Described extends Parts {
  readonly tokenRequesterPrincipalType: string;
  readonly tokenRequesterPrincipalName: string;
  readonly issueTimestamp: number;
  readonly expiryTimestamp: number;
  readonly maxTimestamp: number;
  readonly tokenId: string;
  readonly hmac: Buffer;
  readonly renewers: readonly Parts[];
}

function tokenOf(token: Described): DelegationToken {
  const nameOf = ({ principalType, principalName }: Parts): string => `${principalType}:${principalName}`;
  return {
    tokenId: token.tokenId,
    hmac: token.hmac.toString('base64'),
    owner: nameOf(token),
    requester: `${token.tokenRequesterPrincipalType}:${token.tokenRequesterPrincipalName}`,
    renewers: token.renewers.map(nameOf),
    issuedAt: new Date(token.issueTimestamp),
    expiresAt: new Date(token.expiryTimestamp),
    renewableUntil: new Date(token.maxTimestamp),
  };
}
