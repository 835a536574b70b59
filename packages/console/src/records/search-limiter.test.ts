import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { SearchLimiter } from './search-limiter.ts';

function searches() {
  const limiter = new SearchLimiter();
  const started: string[] = [];
  const start = (principal: string) => {
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    const client = new AbortController();
    const result = limiter
      .run(principal, client.signal, () => (started.push(principal), promise))
      .catch((error: { code?: string }) => error.code);
    return { result, resolve, reject, cancel: () => client.abort() };
  };
  return { start, started };
}

test('two searches of a principal and four of a broker run concurrently, and the others wait', async () => {
  const { start, started } = searches();
  const all = ['a', 'a', 'a', 'b', 'c', 'd'].map(start);
  await setImmediate();
  expect(started).toEqual(['a', 'a', 'b', 'c']);
  all[3]?.reject(new Error('failed'));
  await setImmediate();
  expect(started.slice(4)).toEqual(['d']);
  all[0]?.resolve('');
  await setImmediate();
  expect(started.slice(4)).toEqual(['d', 'a']);
});

test('a full queue rejects a search, and a canceled search leaves the queue without running', async () => {
  const { start, started } = searches();
  const own = Array.from({ length: 16 }, () => start('a'));
  expect(await start('a').result).toBe('TOO_MANY_SEARCHES');
  own[5]?.cancel();
  expect(await own[5]?.result).toBe('CANCELED');
  for (let i = 0; i < 49; i++) start(`user-${i}`);
  expect(await start('b').result).toBe('TOO_MANY_SEARCHES');
  expect(started).toEqual(['a', 'a', 'user-0', 'user-1']);
});

test('a running read that its client cancels is not an internal error', async () => {
  const client = new AbortController();
  const result = new SearchLimiter().run('User:ada', client.signal, async () => {
    client.abort();
    await Promise.reject(client.signal.reason);
  });
  await expect(result).rejects.toMatchObject({ code: 'CANCELED', statusCode: 400 });
});
