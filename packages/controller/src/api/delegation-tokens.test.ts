import { silentLogger } from '@tidelog/base';
import type { RequestContext } from '@tidelog/net';
import { CreateDelegationToken, ErrorCode, RenewDelegationToken } from '@tidelog/protocol';
import { StandardAuthorizer } from '@tidelog/security';
import { expect, test } from 'vitest';
import { ShellHarness } from '../testing/shell-harness.ts';

const world = { clock: { monotonic: () => 0, wall: () => 0 } };
const options = { world, logger: silentLogger, superUsers: ['User:admin'], allowEveryoneIfNoAclFound: false };
const alice = { principal: 'User:alice', isByToken: false };

function start(secret: string | null) {
  const harness = new ShellHarness({ 'delegation.token.secret.key': secret }, [], {
    authorizer: new StandardAuthorizer(options),
  });
  harness.quorum.lead();
  const create = async (context: Partial<RequestContext>, ownerPrincipalName: string | null = null) => {
    const request = { ownerPrincipalType: 'User', ownerPrincipalName, renewers: [], maxLifetimeMs: -1 };
    const response = harness.send(CreateDelegationToken, request, context);
    harness.quorum.commit();
    return await response;
  };
  return { harness, create };
}

test('creating a token requires password authentication, and CREATE_TOKENS for another owner', async () => {
  const { create } = start('key');
  expect(await create(alice)).toMatchObject({ errorCode: 0, principalName: 'alice' });
  expect(await create({ principal: 'User:admin' }, 'alice')).toMatchObject({
    errorCode: 0,
    principalName: 'alice',
    tokenRequesterPrincipalName: 'admin',
  });
  const rejected = [
    [await create(alice, 'bob'), ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED],
    [await create({ ...alice, isByToken: true }), ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED],
    [await create({ principal: 'User:ANONYMOUS' }), ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED],
  ] as const;
  for (const [response, errorCode] of rejected) expect(response).toMatchObject({ errorCode, tokenId: '' });
});

test('renewing with an unknown HMAC fails with DELEGATION_TOKEN_NOT_FOUND', async () => {
  const { harness, create } = start('key');
  const { hmac } = await create(alice);
  const renew = async (shown: Buffer) => {
    const response = harness.send(RenewDelegationToken, { hmac: shown, renewPeriodMs: -1 }, alice);
    harness.quorum.commit();
    return (await response).errorCode;
  };
  expect(await renew(hmac)).toBe(ErrorCode.NONE);
  expect(await renew(Buffer.alloc(64))).toBe(ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
});

test('creating a token fails if no token secret is configured', async () => {
  const { create } = start(null);
  expect(await create(alice)).toMatchObject({ errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED });
});
