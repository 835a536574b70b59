/** Reads process statistics from Linux's /proc: memory, CPU time, run queue wait time and open files. */
import { readdirSync, readFileSync } from 'node:fs';

const ticksPerSecond = 100;

/** Returns the resident memory in bytes. */
export function residentBytes(pid: number): number {
  const match = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
  if (match === null) throw new Error(`cannot read VmRSS of process ${pid}`);
  return Number(match[1]) * 1024;
}

/** Returns the user and system CPU time of all threads, in seconds. */
export function cpuSeconds(pid: number): number {
  const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The command name in parentheses may contain spaces, so split after it. utime and stime are fields 14 and 15.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / ticksPerSecond;
}

/**
 * Returns the milliseconds that the main thread has spent runnable but waiting for a CPU. This is the part of a wall
 * time result that is caused by the machine's load.
 */
export function waitedMs(pid: number): number {
  const [, waitedNs] = readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8').split(' ');
  return Number(waitedNs) / 1e6;
}

export function openFiles(pid: number): number {
  return readdirSync(`/proc/${pid}/fd`).length;
}
