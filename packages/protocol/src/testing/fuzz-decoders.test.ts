import { expect, test } from 'vitest';
import { fuzzDecoders, fuzzRounds } from './fuzz-decoders.ts';
import { messageTargets } from './fuzz-messages.ts';

test('the decoders of all messages and record batches handle mutated bytes', async () => {
  const rounds = messageTargets * 4;
  const report = await fuzzDecoders({ seed: 2026, rounds });
  const { messages, batches } = report;
  expect(messages.accepted + messages.rejected + batches.accepted + batches.rejected).toBe(rounds);
  for (const { accepted, rejected } of [messages, batches]) {
    expect(accepted).toBeGreaterThan(rounds / 50);
    expect(rejected).toBeGreaterThan(rounds / 50);
  }
});

test('a fuzzer seed gives the same results whether its rounds run at once or in several parts', async () => {
  const counts = async (seed: number): Promise<unknown> => {
    const { messages, batches } = await fuzzDecoders({ seed, rounds: 1200 });
    return [messages, batches];
  };
  const first = await counts(5);
  const { messages, batches } = fuzzRounds({ seed: 5, rounds: 1200 });
  expect([messages, batches]).toEqual(first);
  expect(await counts(6)).not.toEqual(first);
});

test('every fourth round fuzzes a record batch and the others fuzz messages', () => {
  const { messages, batches } = fuzzRounds({ seed: 1, rounds: 400, first: 1000 });
  expect([messages.accepted + messages.rejected, batches.accepted + batches.rejected]).toEqual([300, 100]);
});
