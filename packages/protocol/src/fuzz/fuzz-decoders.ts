/**
 * Runs the decoder fuzzer, yielding to the event loop at intervals, because node:zlib frees its memory only between
 * event loop iterations. The fuzzer is loaded on demand, so that it adds nothing to a broker's startup time.
 */
import type { FuzzOptions, FuzzReport } from './fuzz-rounds.ts';

const sliceRounds = 1000;

/** Runs the fuzzer. Rejects at the first failing round, with a message that shows the call to reproduce it. */
export async function fuzzDecoders(options: FuzzOptions): Promise<FuzzReport> {
  const { fuzzRounds } = await import('./fuzz-rounds.ts');
  const { rounds, first = 0 } = options;
  let total = fuzzRounds({ ...options, rounds: 0 });
  for (let done = 0; done < rounds; done += sliceRounds) {
    const slice = fuzzRounds({ ...options, first: first + done, rounds: Math.min(sliceRounds, rounds - done) });
    total = merged(total, slice);
    await new Promise<void>((resolve) => setImmediate(resolve));
  }
  return total;
}

function merged(a: FuzzReport, b: FuzzReport): FuzzReport {
  const { slowestRound, slowestRoundMs } = a.slowestRoundMs >= b.slowestRoundMs ? a : b;
  return {
    seed: a.seed,
    rounds: a.rounds + b.rounds,
    messages: added(a.messages, b.messages),
    batches: added(a.batches, b.batches),
    slowestRound,
    slowestRoundMs,
  };
}

function added(a: FuzzReport['messages'], b: FuzzReport['messages']): FuzzReport['messages'] {
  return { accepted: a.accepted + b.accepted, rejected: a.rejected + b.rejected };
}
