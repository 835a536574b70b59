/** Keeps the background work of one run out of the next one. */
import { spawnSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { startWork } from './work.ts';

const pollMs = 500;
/**
 * The brokers count as idle when together they use less than this fraction of one CPU. For reference, six idle brokers
 * use about 0.1.
 */
const idleShare = 0.2;
/** Three young JVMs can stay just above `idleShare` for minutes, but their bursts of compilation end within seconds. */
const maxPolls = 10;

/** Writes dirty pages to disk. Otherwise kernel writeback would use a CPU and block writers during a measurement. */
function flushPageCache(): void {
  spawnSync('sync');
}

/** Waits up to 5 seconds for the processes to become idle. A JVM keeps compiling for seconds after a run. */
export async function waitUntilIdle(pids: readonly number[]): Promise<void> {
  flushPageCache();
  for (let poll = 0; poll < maxPolls; poll++) {
    const endWork = startWork(pids);
    await sleep(pollMs);
    const { cpuSeconds, seconds } = endWork(0);
    if (cpuSeconds <= idleShare * seconds) return;
  }
}
