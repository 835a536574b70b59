/** Runs the examples that need a large install. */
import { expect, test } from 'vitest';
import { runExample } from '../support/run-example.ts';

test('nestjs', async () => {
  const output = await runExample('nestjs');
  expect(output).toContain('received the event for order-1');
  expect(output).toContain('the price is 30');
  expect(output).toMatch(/sent the receipt for order-1.*the service has shut down/s);
});
