/** Reads statistics on Linux: the memory, CPU time, wait time and open files of a process, and the idle CPU time. */
import { dlopen } from 'node:ffi';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { sumOf } from './statistics.ts';

const libc = dlopen(null, {
  clock_getcpuclockid: { arguments: ['i32', 'pointer'], return: 'i32' },
  clock_gettime: { arguments: ['i32', 'pointer'], return: 'i32' },
}).functions;

/** Returns the resident memory in bytes. */
export function residentBytes(pid: number): number {
  return memoryBytes(pid, 'VmRSS');
}

/** Returns a function that reports the largest resident memory since this call, in bytes. */
export function startPeakBytes(pid: number): () => number {
  // See proc_pid_clear_refs(5).
  writeFileSync(`/proc/${pid}/clear_refs`, '5');
  return () => memoryBytes(pid, 'VmHWM');
}

function memoryBytes(pid: number, field: string): number {
  const match = new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm').exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
  if (match === null) throw new Error(`cannot read ${field} of process ${pid}`);
  return Number(match[1]) * 1024;
}

/**
 * Returns the user and system CPU time of all threads, including those that have exited, in seconds. It reads the
 * process's CPU clock, because /proc counts in steps of 10 ms, which is a tenth of the shortest measurements.
 */
export function cpuSeconds(pid: number): number {
  const clockId = new Int32Array(1);
  const time = new BigInt64Array(2);
  if (libc.clock_getcpuclockid(pid, clockId) !== 0 || libc.clock_gettime(clockId[0] ?? 0, time) !== 0)
    throw new Error(`cannot read the CPU clock of process ${pid}`);
  return Number(time[0]) + Number(time[1]) / 1e9;
}

/** Returns the CPU time of a JVM's C1 and C2 compiler threads, in seconds. */
export function jitSeconds(pid: number): number {
  const compilers = readdirSync(`/proc/${pid}/task`).filter((id) => /^C[12] Compiler/.test(threadName(pid, id)));
  if (compilers.length === 0) throw new Error(`process ${pid} has no C1 or C2 compiler thread: use a HotSpot JVM`);
  return sumOf(compilers.map((id) => Number.parseInt(readFileSync(`/proc/${pid}/task/${id}/schedstat`, 'utf8')))) / 1e9;
}

/** Returns an empty name if the thread has exited. */
function threadName(pid: number, threadId: string): string {
  try {
    return readFileSync(`/proc/${pid}/task/${threadId}/comm`, 'utf8');
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return '';
    throw error;
  }
}

/**
 * Returns the milliseconds that the main thread has spent runnable but waiting for a CPU. This is the part of a wall
 * time result that is caused by the machine's load.
 */
export function waitedMs(pid: number): number {
  const [, waitedNs] = readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8').split(' ');
  return Number(waitedNs) / 1e6;
}

/** Returns a function that reports the share of all cores' time, from 0 to 1, that was idle since this call. */
export function startIdleShare(readStat = () => readFileSync('/proc/stat', 'utf8')): () => number {
  const read = () => {
    // The columns are user, nice, system, idle, iowait, irq, softirq and steal. See proc_stat(5).
    const ticks = readStat().split(/\s+/, 9).slice(1).map(Number);
    return { idle: sumOf(ticks.slice(3, 5)), total: sumOf(ticks) };
  };
  const before = read();
  return () => {
    const after = read();
    return (after.idle - before.idle) / (after.total - before.total);
  };
}

export function openFiles(pid: number): number {
  return readdirSync(`/proc/${pid}/fd`).length;
}
