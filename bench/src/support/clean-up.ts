import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import { mkdtempSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Kills all child processes and deletes all temporary files when this process exits, including after a signal or an
 * uncaught error. Otherwise an interrupted run would leave JVMs and gigabytes of logs behind.
 */
export function cleanUpOnExit(): void {
  const directory = mkdtempSync(join(tmpdir(), 'tidelog-bench-'));
  process.env['TMPDIR'] = directory;
  const children: ChildProcess[] = [];
  subscribe('child_process', (message) => children.push((message as { process: ChildProcess }).process));
  process.on('exit', () => {
    for (const child of children) if (child.pid !== undefined) child.kill('SIGKILL');
    // Retry, because a killed broker can still create a file.
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => process.exit(128 + constants.signals[signal]));
  }
}
