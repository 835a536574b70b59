/**
 * DescribeDelegationToken v1-3 (KIP-48, KIP-373): to owners, requesters and renewers of a token, and to those who may
 * DESCRIBE it or DESCRIBE_TOKENS of its owner. The answer has all that it takes to log in with the token.
 */
import type { DelegationTokenImage, MetadataImage } from '@tidelog/metadata';
import { handler } from '@tidelog/net';
import { DescribeDelegationToken, ErrorCode, lazyList } from '@tidelog/protocol';
import { mayHandleTokens, partsOf, principalOf, type Authorizer } from '@tidelog/security';
import type { TokenSecret } from '@tidelog/security/sasl';

export interface DescribeTokenDeps {
  readonly image: () => MetadataImage;
  readonly authorizer: Authorizer;
  /** Undefined where delegation tokens are not used. */
  readonly tokenSecret: TokenSecret | undefined;
}

export const describeDelegationToken = handler(
  DescribeDelegationToken,
  [1, 3],
  ({ image, authorizer, tokenSecret }: DescribeTokenDeps, { owners }, context) => {
    if (!mayHandleTokens(context)) return { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, tokens: [] };
    if (tokenSecret === undefined) return { errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, tokens: [] };
    // Kafka's own tool means its user when it names nobody, and gets nothing from Kafka.
    const asked = owners && new Set(owners.length === 0 ? [context.principal] : owners.map(principalOf));
    const isAsked = (token: DelegationTokenImage): boolean =>
      asked === null || holders(token).some((one) => asked.has(one));
    const isShown = (token: DelegationTokenImage): boolean =>
      holders(token).includes(context.principal) ||
      authorizer.authorize(context, 'DESCRIBE', { type: 'DELEGATION_TOKEN', name: token.tokenId }, 'filter') ||
      authorizer.authorize(context, 'DESCRIBE_TOKENS', { type: 'USER', name: token.owner }, 'filter');
    const shown = Array.from(image().delegationTokens.values()).filter((token) => isAsked(token) && isShown(token));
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
