import { Deadlines, SeededRandom } from '@tidelog/base';
import { createLoopWorld } from '@tidelog/base/testing';
import { expect, test } from 'vitest';
import { defaultBackoff } from '../cluster/core/backoff.ts';
import { RetryDeadline } from '../cluster/retry-deadline.ts';
import { CallOrder } from './call-order.ts';

const kinds = ['add', 'replace', 0] as const;
const overlaps = (one: Call, other: Call): boolean => one.keys.some((key) => other.keys.includes(key));

interface Call {
  readonly kind: (typeof kinds)[number];
  readonly keys: readonly string[];
  readonly controller: AbortController;
  readonly response: PromiseWithResolvers<void>;
  state: 'waiting' | 'sent' | 'ended';
}

test.for([1, 2, 3, 4, 5])('generated calls keep the order of each key, and all of them end (seed %i)', async (seed) => {
  const world = createLoopWorld();
  const random = new SeededRandom(seed);
  const order = new CallOrder(new Deadlines(world));
  const calls: Call[] = [];
  const overtaken: Call[] = [];
  const results: Promise<unknown>[] = [];
  const send = async (call: Call): Promise<void> => {
    const earlier = calls.slice(0, calls.indexOf(call)).filter((one) => one.state !== 'ended' && overlaps(one, call));
    const isSuperseded = (one: Call): boolean =>
      [one, call].every((it) => it.kind === 'replace' && it.keys.length === 1);
    const isShared = (one: Call): boolean => one.kind === call.kind && call.kind !== 'replace';
    overtaken.push(...earlier.filter((one) => !(one.state === 'waiting' ? isSuperseded(one) : isShared(one))));
    const superseded = earlier.filter(({ state }) => state === 'waiting');
    call.state = 'sent';
    await call.response.promise.finally(() => (call.state = 'ended'));
    for (const one of superseded) one.state = 'ended';
  };
  for (let step = 0; step < 300 || calls.some(({ state }) => state !== 'ended'); step++) {
    expect(step).toBeLessThan(3000);
    if (step < 300) {
      const keys = Array.from({ length: 1 + random.below(2) * random.below(3) }, () => `${random.below(4)}`);
      const controller = new AbortController();
      const kind = kinds[random.below(kinds.length)] ?? 'add';
      const call: Call = { kind, keys, controller, response: Promise.withResolvers(), state: 'waiting' };
      calls.push(call);
      const deadline = new RetryDeadline({ world, timeoutMs: 1e9, signal: controller.signal, backoff: defaultBackoff });
      const result = order.run({ kind, keys, deadline }, () => send(call));
      results.push(Promise.allSettled([result]).then(() => (call.state = 'ended')));
    }
    for (const call of calls) {
      const chance = random.next();
      if (call.state === 'sent' && chance < 0.05) call.response.reject(new Error('rejected'));
      else if (call.state === 'sent' && chance < 0.4) call.response.resolve();
      else if (call.state === 'waiting' && chance < 0.005) {
        call.state = 'ended';
        call.controller.abort();
      }
    }
    await new Promise(setImmediate);
  }
  await Promise.all(results);
  expect(overtaken).toEqual([]);
});
