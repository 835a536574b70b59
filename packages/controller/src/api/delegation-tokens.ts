/**
 * Handles CreateDelegationToken v1-3, RenewDelegationToken v1-2 and ExpireDelegationToken v1-2 (KIP-48). A client
 * identifies a token by its HMAC. Creating a token for another user requires CREATE_TOKENS on that user (KIP-373).
 */
import type { DelegationTokenImage } from '@tidelog/metadata';
import { handler, type RequestContext } from '@tidelog/net';
import {
  CreateDelegationToken,
  ErrorCode,
  ExpireDelegationToken,
  RenewDelegationToken,
  type ResponseInputOf,
} from '@tidelog/protocol';
import { mayHandleTokens, partsOf, principalOf, userType } from '@tidelog/security';
import type { Decision, DecisionContext } from '../core/decision.ts';
import {
  decideCreateDelegationToken,
  decideExpireDelegationToken,
  decideRenewDelegationToken,
  type Expiry,
  type TokenChange,
} from '../core/decisions/security/delegation-tokens.ts';
import { pipelined, writeInOrder, type ControllerDeps } from './controller-deps.ts';

type CreateResponse = ResponseInputOf<typeof CreateDelegationToken>;

export const createDelegationToken = handler(
  CreateDelegationToken,
  [1, 3],
  (deps: ControllerDeps, request, context) => {
    const { authorizer, tokenSecret } = deps;
    const { ownerPrincipalType, ownerPrincipalName } = request;
    const requester = context.principal;
    const owner = ownerPrincipalName
      ? principalOf({ principalType: ownerPrincipalType ?? userType, principalName: ownerPrincipalName })
      : requester;
    const responseFor = (token: DelegationTokenImage | ErrorCode): CreateResponse =>
      createResponse(deps, { owner, requester }, token);
    if (!mayHandleTokens(context)) return responseFor(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    const decide = (state: DecisionContext): Decision<CreateResponse> => {
      if (owner !== requester && !authorizer.authorize(context, 'CREATE_TOKENS', { type: 'USER', name: owner })) {
        return { records: [], response: responseFor(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED) };
      }
      if (tokenSecret === undefined)
        return { records: [], response: responseFor(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED) };
      const onLimit = (reason: string): void => deps.onTokenLimit(requester, reason);
      const { records, response } = decideCreateDelegationToken(state, { owner, requester, request, onLimit });
      return { records, response: responseFor(response) };
    };
    return writeInOrder({ deps, context }, decide, responseFor);
  },
  pipelined,
);

function createResponse(
  { tokenSecret }: ControllerDeps,
  { owner, requester }: { readonly owner: string; readonly requester: string },
  token: DelegationTokenImage | ErrorCode,
): CreateResponse {
  const { principalType: tokenRequesterPrincipalType, principalName: tokenRequesterPrincipalName } = partsOf(requester);
  const whose = { ...partsOf(owner), tokenRequesterPrincipalType, tokenRequesterPrincipalName };
  if (typeof token === 'number' || tokenSecret === undefined) {
    const none = {
      issueTimestampMs: -1,
      expiryTimestampMs: -1,
      maxTimestampMs: -1,
      tokenId: '',
      hmac: Buffer.alloc(0),
    };
    return {
      errorCode: typeof token === 'number' ? token : ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED,
      ...whose,
      ...none,
    };
  }
  return {
    errorCode: ErrorCode.NONE,
    ...whose,
    issueTimestampMs: token.issueTimestamp,
    expiryTimestampMs: token.expirationTimestamp,
    maxTimestampMs: token.maxTimestamp,
    tokenId: token.tokenId,
    hmac: tokenSecret.hmacOf(token),
  };
}

export const renewDelegationToken = handler(
  RenewDelegationToken,
  [1, 2],
  (deps: ControllerDeps, { hmac, renewPeriodMs }, context) =>
    change({ deps, context, hmac, periodMs: renewPeriodMs }, decideRenewDelegationToken),
  pipelined,
);

export const expireDelegationToken = handler(
  ExpireDelegationToken,
  [1, 2],
  (deps: ControllerDeps, { hmac, expiryTimePeriodMs }, context) =>
    change({ deps, context, hmac, periodMs: expiryTimePeriodMs }, decideExpireDelegationToken),
  pipelined,
);

interface Change {
  readonly deps: ControllerDeps;
  readonly context: RequestContext;
  readonly hmac: Buffer;
  readonly periodMs: number;
}

function change(
  { deps, context, hmac, periodMs }: Change,
  decide: (state: DecisionContext, change: TokenChange) => Decision<Expiry>,
): Expiry | Promise<Expiry> {
  const { tokenSecret } = deps;
  const reject = (errorCode: ErrorCode): Expiry => ({ errorCode, expiryTimestampMs: -1 });
  if (!mayHandleTokens(context)) return reject(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
  if (tokenSecret === undefined) return reject(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
  const decideForToken = (state: DecisionContext): Decision<Expiry> => {
    const token = tokenSecret.find(state.image.delegationTokens.values(), hmac);
    return decide(state, { token, principal: context.principal, periodMs });
  };
  return writeInOrder({ deps, context }, decideForToken, reject);
}
