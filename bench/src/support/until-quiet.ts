import { setTimeout as sleep } from 'node:timers/promises';
import { writeBack } from './write-back.ts';

const lookMs = 500;
/** The share of one CPU below which the brokers count as idle. Six idle brokers use about half of this. */
const idleShare = 0.2;
const looksMax = 30;

/**
 * Waits up to 15 seconds for the measured processes to become idle. A JVM keeps compiling for seconds after a run and
 * would otherwise take CPU time from the next one.
 */
export async function untilQuiet(cpuSeconds: () => number): Promise<void> {
  writeBack();
  for (let look = 0; look < looksMax; look++) {
    const before = cpuSeconds();
    await sleep(lookMs);
    if (cpuSeconds() - before <= (idleShare * lookMs) / 1000) return;
  }
}
