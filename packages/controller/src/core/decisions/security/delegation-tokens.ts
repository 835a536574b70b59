/**
 * Creates, renews and expires delegation tokens (KIP-48, KIP-373). A token can be renewed by its owner, its requester
 * and its renewers, and is removed once it has expired. The metadata log contains no secret, because the HMAC is
 * derived from the token ID.
 */
import { randomUuid } from '@tidelog/base';
import type { DelegationTokenImage, MetadataRecord } from '@tidelog/metadata';
import { checkNameLength, ErrorCode, type CreateDelegationToken, type RequestOf } from '@tidelog/protocol';
import { principalOf, userType } from '@tidelog/security';
import type { Decision, DecisionContext } from '../../decision.ts';

/** metadata.version 3.6-IV2, the first that supports delegation token records. */
const neededMetadataVersion = 14;

/** The bytes that each principal counts toward max.delegation.token.bytes in addition to its name. */
const principalOverheadBytes = 32;

export interface NewToken {
  readonly owner: string;
  readonly requester: string;
  readonly request: RequestOf<typeof CreateDelegationToken>;
  /** Receives the reason for POLICY_VIOLATION, because the response has no field for it. */
  readonly onLimit?: (reason: string) => void;
}

export function decideCreateDelegationToken(
  context: DecisionContext,
  { owner, requester, request, onLimit }: NewToken,
): Decision<DelegationTokenImage | ErrorCode> {
  const { image, settings, wallNow, random } = context;
  const { renewers, maxLifetimeMs } = request;
  if ((image.features.get('metadata.version') ?? 0) < neededMetadataVersion)
    return rejected(ErrorCode.UNSUPPORTED_VERSION);
  if (renewers.some(({ principalType }) => principalType !== userType))
    return rejected(ErrorCode.INVALID_PRINCIPAL_TYPE);
  const lifetimeMs = shorter(settings.current['delegation.token.max.lifetime.ms'], maxLifetimeMs);
  const maxTimestamp = Math.min(wallNow + lifetimeMs, Number.MAX_SAFE_INTEGER);
  const token = {
    tokenId: randomUuid(random),
    owner,
    requester,
    renewers: renewers.map(principalOf),
    issueTimestamp: wallNow,
    maxTimestamp,
    expirationTimestamp: Math.min(maxTimestamp, wallNow + settings.current['delegation.token.expiry.time.ms']),
  };
  const tooLong = checkNameLength('principal', [owner, ...token.renewers]);
  if (tooLong !== undefined) return rejected(tooLong.errorCode);
  const reason = exceededLimit(context, token);
  if (reason !== undefined) {
    onLimit?.(reason);
    return rejected(ErrorCode.POLICY_VIOLATION);
  }
  return { records: [{ type: 'delegationToken', ...token }], response: token };
}

function exceededLimit({ image, settings }: DecisionContext, token: DelegationTokenImage): string | undefined {
  const maxTokens = settings.current['max.delegation.tokens'];
  const maxTokensPerUser = settings.current['max.delegation.tokens.per.user'];
  const maxTokenBytes = settings.current['max.delegation.token.bytes'];
  let bytes = 0;
  for (const principal of [token.owner, token.requester, ...token.renewers]) {
    bytes += principalOverheadBytes + Buffer.byteLength(principal);
  }
  if (bytes > maxTokenBytes)
    return `its principals take ${bytes} bytes; max.delegation.token.bytes is ${maxTokenBytes}`;
  if (image.delegationTokens.size >= maxTokens) return `the cluster has reached max.delegation.tokens (${maxTokens})`;
  let requested = 0;
  for (const { requester } of image.delegationTokens.values()) if (requester === token.requester) requested++;
  if (requested < maxTokensPerUser) return undefined;
  return `the requester has reached max.delegation.tokens.per.user (${maxTokensPerUser})`;
}

/** A request to renew or expire a token that the client identified by its HMAC. */
export interface TokenChange {
  /** The token, or undefined if no token matches the HMAC. */
  readonly token: DelegationTokenImage | undefined;
  readonly principal: string;
  /**
   * The token's new lifetime in milliseconds from now. If negative, a renewal uses the default lifetime, and an
   * expiration removes the token immediately.
   */
  readonly periodMs: number;
}

export interface Expiry {
  readonly errorCode: ErrorCode;
  readonly expiryTimestampMs: number;
}

export function decideRenewDelegationToken(context: DecisionContext, change: TokenChange): Decision<Expiry> {
  return changed(
    context,
    change,
    shorter(context.settings.current['delegation.token.expiry.time.ms'], change.periodMs),
  );
}

export function decideExpireDelegationToken(context: DecisionContext, change: TokenChange): Decision<Expiry> {
  return changed(context, change, change.periodMs);
}

function changed({ wallNow }: DecisionContext, { token, principal }: TokenChange, periodMs: number): Decision<Expiry> {
  const reject = (errorCode: ErrorCode): Decision<Expiry> => {
    return { records: [], response: { errorCode, expiryTimestampMs: -1 } };
  };
  if (token === undefined) return reject(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
  if (hasExpired(token, wallNow)) return reject(ErrorCode.DELEGATION_TOKEN_EXPIRED);
  if (![token.owner, token.requester, ...token.renewers].includes(principal)) {
    return reject(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
  }
  const errorCode = ErrorCode.NONE;
  if (periodMs < 0) {
    const { tokenId } = token;
    const response = { errorCode, expiryTimestampMs: periodMs };
    return { records: [{ type: 'removeDelegationToken', tokenId }], response };
  }
  const expirationTimestamp = Math.min(token.maxTimestamp, wallNow + periodMs);
  return {
    records: [{ type: 'delegationToken', ...token, expirationTimestamp }],
    response: { errorCode, expiryTimestampMs: expirationTimestamp },
  };
}

const maxNamedTokens = 10;

/** Names the tokens that are in the last tenth of their renewal period, or expire before the next check. */
export function expiringTokensWarning({ image, settings: { current }, wallNow }: DecisionContext): string | undefined {
  const names = [...image.delegationTokens.values()].flatMap(
    ({ tokenId, owner, issueTimestamp, expirationTimestamp: at }) => {
      const periodMs = Math.min(at - issueTimestamp, current['delegation.token.expiry.time.ms']);
      const noticeMs = Math.max(periodMs / 10, current['delegation.token.expiry.check.interval.ms']);
      return at > wallNow && at - wallNow <= noticeMs
        ? `${tokenId} of ${owner} in ${Math.ceil((at - wallNow) / 60_000)} min`
        : [];
    },
  );
  if (names.length === 0) return undefined;
  const listed = names.slice(0, maxNamedTokens).join(', ');
  return `delegation tokens expire soon (${names.length}); renew or replace them: ${listed}`;
}

export function decideRemoveExpiredTokens({ image, wallNow }: DecisionContext): MetadataRecord[] {
  return Array.from(image.delegationTokens.values())
    .filter((token) => hasExpired(token, wallNow))
    .map(({ tokenId }) => ({ type: 'removeDelegationToken', tokenId }));
}

function hasExpired({ expirationTimestamp }: DelegationTokenImage, wallNow: number): boolean {
  return expirationTimestamp < wallNow;
}

/** Returns the requested duration capped at the limit, or the limit if the request is not positive. */
function shorter(limitMs: number, requestedMs: number): number {
  return requestedMs > 0 ? Math.min(limitMs, requestedMs) : limitMs;
}

function rejected(errorCode: ErrorCode): Decision<ErrorCode> {
  return { records: [], response: errorCode };
}
