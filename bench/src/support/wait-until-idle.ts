import { setTimeout as sleep } from 'node:timers/promises';
import { flushPageCache } from './flush-page-cache.ts';

const pollMs = 500;
/**
 * The brokers count as idle when together they use less than this fraction of one CPU. For reference, six idle brokers
 * use about 0.1.
 */
const idleShare = 0.2;
const maxPolls = 30;

/**
 * Waits up to 15 seconds for the measured processes to become idle. A JVM keeps compiling for seconds after a run and
 * would otherwise take CPU time from the next one.
 */
export async function waitUntilIdle(cpuSeconds: () => number): Promise<void> {
  flushPageCache();
  for (let poll = 0; poll < maxPolls; poll++) {
    const before = cpuSeconds();
    await sleep(pollMs);
    if (cpuSeconds() - before <= (idleShare * pollMs) / 1000) return;
  }
}
