import { createNodeWorld, type Millis } from '@tidelog/base';
import { expect, test } from 'vitest';
import { BatchSender, type BatchSenderOptions } from './batch-sender.ts';

/** The first letter of the name is the item's key. */
interface Item {
  readonly name: string;
}

const firstLetter = ({ name }: Item): string => name.charAt(0);

/** Returns a sender whose responses and pauses end only when the test ends them. */
function setUp(options: Partial<BatchSenderOptions<Item, number>> = {}) {
  const real = createNodeWorld();
  const endOfTurn = (callback: () => void): void => real.timers.endOfTurn(callback);
  const settle = (): Promise<void> => new Promise((resolve) => void real.timers.after(0, () => endOfTurn(resolve)));
  const pauses = new Map<() => void, Millis>();
  const after = (delayMs: Millis, callback: () => void) => {
    pauses.set(callback, delayMs);
    return { cancel: () => void pauses.delete(callback) };
  };
  const requests: string[] = [];
  const responders: ((retries: readonly string[]) => void)[] = [];
  const sender = new BatchSender<Item, number>({
    world: { ...real, timers: { after, endOfTurn } },
    send: (batch, lane) => {
      requests.push(`${lane}: ${batch.map(({ name }) => name).join(' ')}`);
      return new Promise((resolve) =>
        responders.push((retries) => resolve(batch.filter(({ name }) => retries.includes(name)))),
      );
    },
    ...options,
  });
  return {
    sender,
    requests,
    pausesMs: () => [...pauses.values()],
    add: (names: string, lane = 1): Promise<void> => {
      for (const name of names.split(' ')) sender.add({ name }, lane);
      return settle();
    },
    /** Completes the oldest request in flight. */
    respond: (...retries: string[]): Promise<void> => {
      responders.shift()?.(retries);
      return settle();
    },
    endPauses: (): Promise<void> => {
      for (const callback of pauses.keys()) if (pauses.delete(callback)) callback();
      return settle();
    },
  };
}

test('a lane has one request in flight, and sends its items in order in batches of limited size', async () => {
  const { add, respond, requests } = setUp({ maxItems: 2 });
  await add('a b c');
  await add('d e');
  expect(requests).toEqual(['1: a b']);
  for (let count = 0; count < 3; count++) await respond();
  await add('f');
  expect(requests).toEqual(['1: a b', '1: c d', '1: e', '1: f']);
});

test('a lane does not wait for the response or the backoff of another lane', async () => {
  const { add, respond, requests } = setUp({ retryBackoffMs: 50 });
  await add('a', 1);
  await add('b', 2);
  await respond('a');
  await respond();
  await add('c', 2);
  expect(requests).toEqual(['1: a', '2: b', '2: c']);
});

test('a pipelined lane does not wait for a response', async () => {
  const { add, requests } = setUp({ pipelined: true, maxItems: 2 });
  await add('a b c');
  await add('d');
  expect(requests).toEqual(['1: a b', '1: c', '1: d']);
});

test('items with the same key go into separate requests, in order', async () => {
  const { add, respond, requests } = setUp({ distinctBy: firstLetter });
  await add('a1 a2 b1 a3 b2');
  await respond();
  await respond();
  expect(requests).toEqual(['1: a1 b1', '1: a2 b2', '1: a3']);
});

test('only the returned items are retried, after the backoff', async () => {
  const { add, respond, endPauses, pausesMs, requests } = setUp({ retryBackoffMs: 50 });
  await add('a b');
  await respond('b');
  await add('c');
  expect([requests, pausesMs()]).toEqual([['1: a b'], [50]]);
  await endPauses();
  expect(requests).toEqual(['1: a b', '1: b c']);
});

test('a newer item replaces a queued item, and a retry never replaces a newer item', async () => {
  const { add, respond, endPauses, requests } = setUp({ latestBy: firstLetter });
  await add('a1 a2 b1 c1');
  await add('a3');
  await respond('a2', 'b1', 'c1');
  await add('b2');
  await endPauses();
  expect(requests).toEqual(['1: a2 b1 c1', '1: a3 b2 c1']);
});

test('an obsolete item is neither sent nor retried', async () => {
  const obsolete = new Set(['a']);
  const { add, respond, endPauses, requests } = setUp({ isObsolete: ({ name }) => obsolete.has(name) });
  await add('a b');
  obsolete.add('b');
  await respond('b');
  await endPauses();
  await add('c');
  expect(requests).toEqual(['1: b', '1: c']);
});

test('a lane lingers only if items were queued during the previous request', async () => {
  const { add, respond, endPauses, pausesMs, requests } = setUp({ lingerMs: () => 500 });
  await add('a');
  await respond();
  await add('b');
  await add('c');
  await respond();
  await add('d');
  expect(pausesMs()).toEqual([500]);
  await endPauses();
  expect(requests).toEqual(['1: a', '1: b', '1: c d']);
});

test('withdrawing the queued items does not allow a second request in flight', async () => {
  const { sender, add, respond, requests } = setUp();
  await add('a');
  await add('b');
  expect(sender.withdraw(1)).toEqual([{ name: 'b' }]);
  await add('c');
  expect(requests).toEqual(['1: a']);
  await respond();
  expect(requests).toEqual(['1: a', '1: c']);
});

test('a closed sender sends nothing and leaves no timer', async () => {
  const { sender, add, respond, pausesMs, requests } = setUp({ retryBackoffMs: 50 });
  await add('a', 1);
  await add('b', 2);
  await respond('a');
  sender.add({ name: 'c' }, 3);
  sender.close();
  await respond('b');
  await add('d');
  expect([requests, pausesMs()]).toEqual([['1: a', '2: b'], []]);
});
