/**
 * Fuzzes the decoders. Rounds cycle through all message versions, and every fourth round fuzzes a
 * record batch. Rounds are independent, so `fuzzDecoders({ seed, rounds: 1, first })` reproduces a failing one.
 */
import { SeededRandom } from '@tidelog/base';
import { fuzzBatch } from './fuzz-batches.ts';
import { fuzzMessage } from './fuzz-messages.ts';

export interface FuzzOptions {
  readonly seed: number;
  readonly rounds: number;
  /** The index of the first round. Defaults to 0; set it to reproduce a failure. */
  readonly first?: number;
}

export interface FuzzReport {
  readonly seed: number;
  readonly rounds: number;
  readonly messages: { readonly accepted: number; readonly rejected: number };
  readonly batches: { readonly accepted: number; readonly rejected: number };
  readonly slowestRoundMs: number;
  readonly slowestRound: number;
}

export function fuzzRounds({ seed, rounds, first = 0 }: FuzzOptions): FuzzReport {
  const messages = { accepted: 0, rejected: 0 };
  const batches = { accepted: 0, rejected: 0 };
  let slowestRoundMs = 0;
  let slowestRound = first;
  for (let round = first; round < first + rounds; round++) {
    const random = new SeededRandom((Math.imul(seed, 0x9e3779b1) + Math.imul(round, 0x85ebca6b)) >>> 0);
    const start = performance.now();
    try {
      if (round % 4 === 3) batches[fuzzBatch(random)]++;
      else messages[fuzzMessage(round - Math.floor(round / 4), random)]++;
    } catch (cause) {
      throw new Error(`fuzzDecoders({ seed: ${seed}, rounds: 1, first: ${round} }): ${String(cause)}`, { cause });
    }
    const took = performance.now() - start;
    if (took <= slowestRoundMs) continue;
    slowestRoundMs = took;
    slowestRound = round;
  }
  return { seed, rounds, messages, batches, slowestRoundMs, slowestRound };
}

const sliceRounds = 1000;

/**
 * Runs the fuzzer. Rejects at the first failing round, with a message that shows the call to reproduce it. It yields at
 * intervals, because node:zlib frees its memory only between event loop iterations.
 */
export async function fuzzDecoders(options: FuzzOptions): Promise<FuzzReport> {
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
