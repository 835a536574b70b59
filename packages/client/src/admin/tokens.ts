/**
 * Delegation tokens (KIP-48): logins for a time, for jobs that must not know a password. A job logs in by SCRAM as the
 * token's owner: `{ mechanism, username: tokenId, password: hmac, isToken: true }`.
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

export interface DelegationToken {
  readonly tokenId: string;
  /** The password of who logs in with it, in base64. */
  readonly hmac: string;
  /** `User:alice`: as whom its holder acts. */
  readonly owner: string;
  readonly requester: string;
  /** Who else may renew and end it. */
  readonly renewers: readonly string[];
  readonly issuedAt: Date;
  readonly expiresAt: Date;
  readonly renewableUntil: Date;
}

export interface NewDelegationToken {
  /** Default is who asks. For another one it takes the right to CREATE_TOKENS on that user (KIP-373). */
  readonly owner?: string | undefined;
  readonly renewers?: readonly string[] | undefined;
  /** Until when it can be renewed; default is as long as the cluster allows. */
  readonly maxLifetimeMs?: number | undefined;
}

export interface DescribeTokensOptions extends AdminOptions {
  /** Only theirs: `['User:alice']` */
  readonly owners?: readonly string[] | undefined;
}

export interface TokenPeriodOptions extends AdminOptions {
  /** From now on. */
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
  const answer = await cluster.request(routeTo.controller, CreateDelegationToken, request, options);
  throwIfError('Cannot issue a token', answer.errorCode);
  const { issueTimestampMs, expiryTimestampMs, maxTimestampMs } = answer;
  const times = { issueTimestamp: issueTimestampMs, expiryTimestamp: expiryTimestampMs, maxTimestamp: maxTimestampMs };
  return tokenOf({ ...answer, ...times, renewers: request.renewers });
}

export async function describeDelegationTokens(
  cluster: Cluster,
  { owners, ...options }: DescribeTokensOptions,
): Promise<DelegationToken[]> {
  const request = { owners: owners?.map(partsOf) ?? null };
  const { errorCode, tokens } = await cluster.request(routeTo.anyBroker, DescribeDelegationToken, request, options);
  throwIfError('Cannot list tokens', errorCode);
  return tokens.map(tokenOf);
}

export async function renewDelegationToken(
  cluster: Cluster,
  hmac: string,
  { periodMs = unlimited, ...options }: TokenPeriodOptions,
): Promise<Date> {
  const request = { hmac: Buffer.from(hmac, 'base64'), renewPeriodMs: periodMs };
  const answer = await cluster.request(routeTo.controller, RenewDelegationToken, request, options);
  throwIfError('Cannot renew the token', answer.errorCode);
  return new Date(answer.expiryTimestampMs);
}

export async function expireDelegationToken(
  cluster: Cluster,
  hmac: string,
  { periodMs = unlimited, ...options }: TokenPeriodOptions,
): Promise<Date | null> {
  const request = { hmac: Buffer.from(hmac, 'base64'), expiryTimePeriodMs: periodMs };
  const answer = await cluster.request(routeTo.controller, ExpireDelegationToken, request, options);
  throwIfError('Cannot end the token', answer.errorCode);
  // Of a token that is gone at once Apache Kafka tells the time, and others nothing.
  return periodMs < 0 ? null : new Date(answer.expiryTimestampMs);
}

interface Parts {
  readonly principalType: string;
  readonly principalName: string;
}

function partsOf(principal: string): Parts {
  const at = principal.indexOf(':');
  if (at > 0) return { principalType: principal.slice(0, at), principalName: principal.slice(at + 1) };
  throw new KafkaError('INVALID_ARGUMENT', `"${principal}" is no principal: write it as User:alice`);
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
