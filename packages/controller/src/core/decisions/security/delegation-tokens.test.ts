import type { DelegationTokenImage } from '@tidelog/metadata';
import { ErrorCode } from '@tidelog/protocol';
import { expect, test } from 'vitest';
import { CoreHarness } from '../../../testing/core-harness.ts';
import {
  decideCreateDelegationToken,
  decideExpireDelegationToken,
  decideRemoveExpiredTokens,
  decideRenewDelegationToken,
  expiringTokensWarning,
  type Expiry,
} from './delegation-tokens.ts';

const hour = 3_600_000;
const limits = { 'delegation.token.max.lifetime.ms': 10 * hour, 'delegation.token.expiry.time.ms': 2 * hour };
const owner = 'User:alice';

function create(harness: CoreHarness, maxLifetimeMs = -1, renewerType = 'User'): DelegationTokenImage | ErrorCode {
  const renewers = [{ principalType: renewerType, principalName: 'bob' }];
  const request = { ownerPrincipalType: null, ownerPrincipalName: null, renewers, maxLifetimeMs };
  return harness.decide((context) => decideCreateDelegationToken(context, { owner, requester: owner, request }));
}

/** Renews or expires the token. Returns its remaining lifetime in milliseconds, or the error code. */
function change(
  harness: CoreHarness,
  decide: typeof decideRenewDelegationToken,
  { principal = owner, periodMs = -1 } = {},
): number {
  const [token] = harness.state.image.delegationTokens.values();
  const response: Expiry = harness.decide((context) => decide(context, { token, principal, periodMs }));
  return response.errorCode === ErrorCode.NONE
    ? response.expiryTimestampMs - harness.context.wallNow
    : response.errorCode;
}

test("a token's lifetime is the requested one, capped by the configured maximum", () => {
  const harness = new CoreHarness({ settings: limits });
  const { wallNow } = harness.context;
  expect(create(harness)).toMatchObject({
    issueTimestamp: wallNow,
    expirationTimestamp: wallNow + 2 * hour,
    maxTimestamp: wallNow + 10 * hour,
    renewers: ['User:bob'],
  });
  expect(create(harness, hour)).toMatchObject({ expirationTimestamp: wallNow + hour, maxTimestamp: wallNow + hour });
  expect(create(harness, 99 * hour)).toMatchObject({ maxTimestamp: wallNow + 10 * hour });
  expect(create(harness, -1, 'Group')).toBe(ErrorCode.INVALID_PRINCIPAL_TYPE);
});

test('an unlimited token lifetime is clamped to the largest safe timestamp', () => {
  const harness = new CoreHarness({
    settings: { ...limits, 'delegation.token.max.lifetime.ms': Number.MAX_SAFE_INTEGER },
  });
  expect(create(harness)).toMatchObject({ maxTimestamp: Number.MAX_SAFE_INTEGER });
});

test('only the owner and the renewers can renew a token, up to its maximum lifetime', () => {
  const harness = new CoreHarness({ settings: limits });
  create(harness);
  harness.now += hour;
  expect(change(harness, decideRenewDelegationToken)).toBe(2 * hour);
  expect(change(harness, decideRenewDelegationToken, { principal: 'User:bob', periodMs: hour })).toBe(hour);
  expect(change(harness, decideRenewDelegationToken, { principal: 'User:eve' })).toBe(
    ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH,
  );
  for (let at = 1; at < 9.5; at += 0.5) {
    expect(change(harness, decideRenewDelegationToken)).toBe(Math.min(2, 10 - at) * hour);
    harness.now += hour / 2;
  }
  harness.now += hour;
  expect(change(harness, decideRenewDelegationToken)).toBe(ErrorCode.DELEGATION_TOKEN_EXPIRED);
});

test('the requester of a token for another owner can also renew and expire it', () => {
  const harness = new CoreHarness({ settings: limits });
  const request = { ownerPrincipalType: 'User', ownerPrincipalName: 'alice', renewers: [], maxLifetimeMs: -1 };
  const requester = 'User:scheduler';
  harness.decide((context) => decideCreateDelegationToken(context, { owner, requester, request }));
  expect(change(harness, decideRenewDelegationToken, { principal: requester, periodMs: hour })).toBe(hour);
  change(harness, decideExpireDelegationToken, { principal: requester });
  expect(harness.state.image.delegationTokens.size).toBe(0);
});

test('a token is removed when its owner expires it or when its expiry time passes', () => {
  const harness = new CoreHarness({ settings: limits });
  create(harness);
  expect(change(harness, decideExpireDelegationToken, { periodMs: hour })).toBe(hour);
  change(harness, decideExpireDelegationToken);
  expect(harness.state.image.delegationTokens.size).toBe(0);
  expect(change(harness, decideExpireDelegationToken)).toBe(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);

  create(harness);
  harness.now += hour;
  create(harness);
  harness.now += hour + 1;
  harness.apply(decideRemoveExpiredTokens(harness.context));
  expect(harness.state.image.delegationTokens.size).toBe(1);
});

test.each([{ 'max.delegation.tokens': 1 }, { 'max.delegation.tokens.per.user': 1 }])(
  '%o rejects a token until another one is removed',
  (limit) => {
    const harness = new CoreHarness({ settings: limit });
    expect(create(harness)).toHaveProperty('tokenId');
    expect(create(harness)).toBe(ErrorCode.POLICY_VIOLATION);
    change(harness, decideExpireDelegationToken);
    expect(create(harness)).toHaveProperty('tokenId');
  },
);

test('a token whose principals exceed max.delegation.token.bytes is rejected', () => {
  expect(create(new CoreHarness({ settings: { 'max.delegation.token.bytes': 124 } }))).toHaveProperty('tokenId');
  expect(create(new CoreHarness({ settings: { 'max.delegation.token.bytes': 123 } }))).toBe(ErrorCode.POLICY_VIOLATION);
});

test('a token is announced shortly before it expires', () => {
  const harness = new CoreHarness();
  create(harness);
  const { context } = harness;
  const warnings = [20, 22, 25].map((hours) =>
    expiringTokensWarning({ ...context, wallNow: context.wallNow + hours * hour }),
  );
  expect(warnings).toEqual([undefined, expect.stringContaining('of User:alice in 120 min'), undefined]);
});
