import { expect, test } from 'vitest';
import { TestWorld } from '../../../log/src/testing/test-world.ts';
import { PartialFailures } from './partial-failures.ts';

const read = { operation: 'get', key: 'topics/a' } as const;
const write = { operation: 'put', key: 'tails/1/a' } as const;

test('a request that failed during an outage is not reported afterward', () => {
  const failures = new PartialFailures(new TestWorld().clock);
  for (const request of [read, write, read]) failures.onFailed(request, 'unavailable', 'no route');
  failures.onSucceeded(write);
  expect(failures.oldest).toBeUndefined();
});

test('a kind of request that fails while others succeed is reported for two minutes', () => {
  const world = new TestWorld();
  const failures = new PartialFailures(world.clock);
  failures.onFailed(read, 'denied', 'no access');
  failures.onSucceeded(write);
  failures.onFailed({ ...read, key: 'topics/b' }, 'denied', 'no access');
  expect(failures.oldest).toMatchObject({ kind: 'denied', message: 'GET topics/: no access' });
  world.now += 120_000;
  expect(failures.oldest).toBeUndefined();
});
