import { createNodeWorld, randomUuid, SeededRandom, silentLogger } from '@tidelog/base';
import { DescribeDelegationToken, ErrorCode } from '@tidelog/protocol';
import { StandardAuthorizer } from '@tidelog/security';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { StandaloneBroker } from '../../testing/standalone-broker.ts';

let standalone: StandaloneBroker;

beforeAll(async () => {
  const world = createNodeWorld();
  const options = { world, logger: silentLogger, superUsers: [], allowEveryoneIfNoAclFound: false };
  standalone = await StandaloneBroker.start(world, new StandardAuthorizer(options));
  const times = { issueTimestamp: 1, maxTimestamp: 3, expirationTimestamp: 2 };
  const allow = { type: 'accessControlEntry', patternType: 3, host: '*', permissionType: 3 } as const;
  const random = new SeededRandom(1);
  standalone.commit(
    { type: 'delegationToken', tokenId: 'a', owner: 'User:alice', requester: 'User:alice', renewers: [], ...times },
    {
      type: 'delegationToken',
      tokenId: 'b',
      owner: 'User:bob',
      requester: 'User:eve',
      renewers: ['User:ron'],
      ...times,
    },
    // Grant DESCRIBE on one token, and DESCRIBE_TOKENS on one user.
    { ...allow, id: randomUuid(random), resourceType: 6, resourceName: 'a', principal: 'User:may', operation: 8 },
    {
      ...allow,
      id: randomUuid(random),
      resourceType: 7,
      resourceName: 'User:bob',
      principal: 'User:sees',
      operation: 14,
    },
  );
});
afterAll(() => standalone.stop());

async function seenBy(principal: string, names?: readonly string[]): Promise<string[]> {
  const owners = names?.map((principalName) => ({ principalType: 'User', principalName })) ?? null;
  const { tokens } = await standalone.request(DescribeDelegationToken, { owners }, { principal });
  return tokens.map(({ tokenId }) => tokenId);
}

test.each([
  ['User:alice', ['a']],
  ['User:bob', ['b']],
  ['User:eve', ['b']],
  ['User:ron', ['b']],
  ['User:may', ['a']],
  ['User:sees', ['b']],
  ['User:stranger', []],
])('%s can describe the tokens %j', async (principal, seen) => {
  expect(await seenBy(principal)).toEqual(seen);
  expect(await seenBy(principal, ['alice'])).toEqual(seen.filter((one) => one === 'a'));
});

test("DescribeDelegationToken with an empty owner list returns the caller's own tokens", async () => {
  expect(await seenBy('User:alice', [])).toEqual(['a']);
  expect(await seenBy('User:may', [])).toEqual([]);
});

test('a client that authenticated with a token cannot describe tokens', async () => {
  const byToken = { principal: 'User:alice', isByToken: true };
  const response = await standalone.request(DescribeDelegationToken, { owners: null }, byToken);
  expect(response).toMatchObject({ errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, tokens: [] });
});
