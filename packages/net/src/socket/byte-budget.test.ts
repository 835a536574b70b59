import { expect, test } from 'vitest';
import { ByteBudget } from './byte-budget.ts';

test('a long queue of callbacks that release their memory at once does not overflow the stack', () => {
  const budget = new ByteBudget(1);
  budget.acquire(1);
  let called = 0;
  const write = (): void => {
    called++;
    budget.acquire(1);
    budget.release(1);
  };
  for (let i = 0; i < 20_000; i++) budget.waitForCapacity(() => write());
  budget.release(1);
  expect(called).toBe(20_000);
});
