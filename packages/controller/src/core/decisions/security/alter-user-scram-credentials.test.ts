import { ErrorCode } from '@tidelog/protocol';
import { saltedPassword, scramCredential, scramHashes } from '@tidelog/security/sasl';
import { expect, test } from 'vitest';
import { CoreHarness } from '../../../testing/core-harness.ts';
import {
  decideAlterUserScramCredentials,
  type AlterUserScramCredentialsRequest,
} from './alter-user-scram-credentials.ts';

const salting = { salt: Buffer.alloc(16, 7), iterations: 4096 };
const salted = await saltedPassword(scramHashes['SCRAM-SHA-256'], 'secret', salting);
const alice = { name: 'alice', mechanism: 1, saltedPassword: salted, ...salting };

function alter(harness: CoreHarness, request: Partial<AlterUserScramCredentialsRequest>): Record<string, number> {
  const whole = { deletions: [], upsertions: [], ...request };
  const { results } = harness.decide((context) => decideAlterUserScramCredentials(context, whole));
  return Object.fromEntries(results.map(({ user, errorCode }) => [user, errorCode]));
}

test('an upsert stores the derived SCRAM credential, and a deletion removes it', async () => {
  const harness = new CoreHarness();
  expect(alter(harness, { upsertions: [alice] })).toEqual({ alice: 0 });
  const stored = harness.state.image.scram.get(1, 'alice');
  expect(stored).toMatchObject({ ...(await scramCredential('SCRAM-SHA-256', 'secret', salting)) });
  expect(alter(harness, { deletions: [{ name: 'alice', mechanism: 1 }] })).toEqual({ alice: 0 });
  expect(harness.state.image.scram.get(1, 'alice')).toBeUndefined();
});

test('an invalid change rejects all changes for that user but not for other users', () => {
  const harness = new CoreHarness();
  const bob = { ...alice, name: 'bob' };
  const upsertions = [alice, { ...alice, mechanism: 2 }, bob, { ...alice, name: '' }, { ...alice, name: 'carol' }];
  expect(alter(harness, { upsertions: [...upsertions, { ...alice, name: 'carol' }] })).toEqual({
    alice: ErrorCode.UNACCEPTABLE_CREDENTIAL,
    bob: 0,
    '': ErrorCode.UNACCEPTABLE_CREDENTIAL,
    carol: ErrorCode.DUPLICATE_RESOURCE,
  });
  expect(Array.from(harness.state.image.scram.credentials, ([, { name }]) => name)).toEqual(['bob']);
});

test('invalid iterations, an empty salt, an unknown mechanism and an unknown user are rejected', () => {
  const harness = new CoreHarness();
  const one = (change: object): number | undefined =>
    alter(harness, { upsertions: [{ ...alice, ...change }] })['alice'];
  expect(one({ iterations: 4095 })).toBe(ErrorCode.UNACCEPTABLE_CREDENTIAL);
  expect(one({ iterations: 16_385 })).toBe(ErrorCode.UNACCEPTABLE_CREDENTIAL);
  expect(one({ salt: Buffer.alloc(0) })).toBe(ErrorCode.UNACCEPTABLE_CREDENTIAL);
  expect(one({ mechanism: 3 })).toBe(ErrorCode.UNSUPPORTED_SASL_MECHANISM);
  expect(alter(harness, { deletions: [{ name: 'dave', mechanism: 1 }] })).toEqual({
    dave: ErrorCode.RESOURCE_NOT_FOUND,
  });
});
