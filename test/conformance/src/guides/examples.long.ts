/** Runs the examples that need PostgreSQL or a large install. */
import { expect, test } from 'vitest';
import { requireTools } from '../support/requirements.ts';
import { runExample } from '../support/run-example.ts';

test('nestjs', async () => {
  const output = await runExample('nestjs');
  expect(output).toContain('received the event for order-1');
  expect(output).toContain('the price is 30');
  expect(output).toMatch(/sent the receipt for order-1.*the service has shut down/s);
});

test('outbox', requireTools('postgres'), async () => {
  expect(await runExample('outbox')).toContain(
    'order-2 was rolled back\npublished order-1: {"quantity":2}\npublished order-3: {"quantity":1}\n',
  );
});
