import { setTimeout as sleep } from 'node:timers/promises';
import { writeBack } from './write-back.ts';

const lookMs = 500;
/** Of one processor. Six idle brokers take about half of it. */
const idleShare = 0.2;
const looksMax = 30;

/**
 * Resolves when the programs that take turns are at rest, or after a quarter of a minute. A Java machine goes on
 * compiling for seconds after its turn, and would do so on the processors that the next turn needs.
 */
export async function untilQuiet(cpuSeconds: () => number): Promise<void> {
  writeBack();
  for (let look = 0; look < looksMax; look++) {
    const before = cpuSeconds();
    await sleep(lookMs);
    if (cpuSeconds() - before <= (idleShare * lookMs) / 1000) return;
  }
}
