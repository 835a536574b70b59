import { spawnSync } from 'node:child_process';

/**
 * Has the kernel write what waits in its cache, so that no turn pays for the one before: it would do so in the middle
 * of the next one, with a processor of its own, and hold up whoever writes.
 */
export function writeBack(): void {
  spawnSync('sync');
}
