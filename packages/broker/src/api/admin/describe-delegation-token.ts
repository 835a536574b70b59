/**
 * Handles DescribeDelegationToken v1-3 (KIP-48, KIP-373). A token is visible to its owner, requester and renewers, and
 * to principals with DESCRIBE on the token or DESCRIBE_TOKENS on its owner. The response includes the token's HMAC, so
 * any principal that can see a token can also authenticate with it.
 */
import type { DelegationTokenImage, MetadataImage } from '@tidelog/metadata';
import { handler } from '@tidelog/net';
import { DescribeDelegationToken, ErrorCode, lazyList } from '@tidelog/protocol';
import { mayHandleTokens, partsOf, principalOf, type Authorizer } from '@tidelog/security';
import type { TokenSecret } from '@tidelog/security/sasl';

export interface DescribeTokenDeps {
  readonly image: () => MetadataImage;
  readonly authorizer: Authorizer;
  /** Undefined if delegation tokens are disabled. */
  readonly tokenSecret: TokenSecret | undefined;
}

export const describeDelegationToken = handler(
  DescribeDelegationToken,
  [1, 3],
  ({ image, authorizer, tokenSecret }: DescribeTokenDeps, { owners }, context) => {
    if (!mayHandleTokens(context)) return { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, tokens: [] };
    if (tokenSecret === undefined) return { errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, tokens: [] };
    // Treat an empty owner list as a request for the caller's own tokens, because that is what Kafka's CLI means by it.
    // A Kafka broker returns no tokens in this case.
    const requestedOwners = owners && new Set(owners.length === 0 ? [context.principal] : owners.map(principalOf));
    const isRequested = (token: DelegationTokenImage): boolean =>
      requestedOwners === null || holders(token).some((one) => requestedOwners.has(one));
    const isShown = (token: DelegationTokenImage): boolean =>
      holders(token).includes(context.principal) ||
      authorizer.authorize(context, 'DESCRIBE', { type: 'DELEGATION_TOKEN', name: token.tokenId }, 'filter') ||
      authorizer.authorize(context, 'DESCRIBE_TOKENS', { type: 'USER', name: token.owner }, 'filter');
    const shown = Array.from(image().delegationTokens.values()).filter((token) => isRequested(token) && isShown(token));
    const tokens = lazyList(shown, (token) => {
      const { principalType: tokenRequesterPrincipalType, principalName: tokenRequesterPrincipalName } = partsOf(
        token.requester,
      );
      return {
        ...partsOf(token.owner),
        tokenRequesterPrincipalType,
        tokenRequesterPrincipalName,
        issueTimestamp: token.issueTimestamp,
        expiryTimestamp: token.expirationTimestamp,
        maxTimestamp: token.maxTimestamp,
        tokenId: token.tokenId,
        hmac: tokenSecret.hmacOf(token),
        renewers: token.renewers.map(partsOf),
      };
    });
    return { errorCode: ErrorCode.NONE, tokens };
  },
  { large: true },
);

function holders({ owner, requester, renewers }: DelegationTokenImage): string[] {
  return [owner, requester, ...renewers];
}
