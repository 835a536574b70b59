import { spawnSync } from 'node:child_process';

/**
 * Flushes dirty pages to disk, so that a run does not pay for the previous one. Otherwise kernel writeback would use a
 * CPU and block writers in the middle of the measurement.
 */
export function flushPageCache(): void {
  spawnSync('sync');
}
