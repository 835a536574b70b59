/**
 * Exposes sample values and byte mutations to the fuzzer that tests a running broker. They are loaded on demand, so
 * that they add nothing to a broker's startup.
 */
import type { SeededRandom } from '@tidelog/core';
import type { Message } from '../schema/message.ts';

export interface FuzzTools {
  /** Returns a sample value for one version of a message. The same seed gives the same value. */
  readonly sampleValue: (message: Message, version: number, seed: number) => { [field: string]: unknown };
  /** Returns a copy of the bytes with one to three random mutations. */
  readonly mutate: (bytes: Buffer, random: SeededRandom) => Buffer;
}

export async function loadFuzzTools(): Promise<FuzzTools> {
  const [{ sampleValue }, { mutate }] = await Promise.all([
    import('../testing/sample-value.ts'),
    import('./mutate.ts'),
  ]);
  return { sampleValue, mutate };
}
