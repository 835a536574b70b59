/** Reads the process's limit on open file descriptors, for which Node.js has no inexpensive API. */
import { existsSync, readFileSync } from 'node:fs';

const limitsFile = '/proc/self/limits';

/** Returns the soft limit (`ulimit -n`), or undefined if there is none or the operating system is not Linux. */
export function openFileLimit(): number | undefined {
  if (!existsSync(limitsFile)) return undefined;
  const soft = /^Max open files\s+(\d+)/m.exec(readFileSync(limitsFile, 'utf8'))?.[1];
  return soft === undefined ? undefined : Number(soft);
}
