import { expect, test } from 'vitest';
import { AwaitSession } from './await-session.ts';

/** Returns a session whose request for the queues a and b is in flight. */
function waiting(): AwaitSession {
  const session = new AwaitSession();
  session.watch('a');
  session.watch('b');
  expect(session.takeRequest()).toEqual({ sessionEpoch: 0, queues: ['a', 'b'], forgotten: [] });
  return session;
}

test('only a new queue ends the wait of the request in flight', () => {
  const session = waiting();
  session.forget('a');
  expect(session.takeRequest()).toBeUndefined();
  session.watch('c');
  expect(session.takeRequest()).toEqual({ sessionEpoch: 1, queues: ['c'], forgotten: ['a'] });
  expect(session.queues).toEqual(['b', 'c']);
  session.watch('d');
  expect(session.takeRequest()?.forgotten).toEqual([]);
});

test('changes that cancel each other are not sent', () => {
  const session = waiting();
  session.forget('a');
  session.watch('a');
  session.watch('c');
  session.forget('c');
  session.onResponse([]);
  expect(session.takeRequest()).toEqual({ sessionEpoch: 1, queues: [], forgotten: [] });
});

test('a reported queue must be watched again, and need not be forgotten', () => {
  const session = waiting();
  session.forget('b');
  session.onResponse(['a', 'b']);
  expect(session.takeRequest()).toBeUndefined();
  session.watch('a');
  expect(session.takeRequest()).toEqual({ sessionEpoch: 1, queues: ['a'], forgotten: [] });
});
