/** Health checks for a broker process: memory use, event loop stalls, suspicious log lines and unexpected files. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeProcess } from '@tidelog/harness';

const mebibyte = 1024 * 1024;

export function residentMebibytes(pid: number): number {
  return statusField(pid, 'VmRSS');
}

/** Returns the peak resident memory in MiB since the last call of `resetPeak`. */
export function peakMebibytes(pid: number): number {
  return statusField(pid, 'VmHWM');
}

export function resetPeak(pid: number): void {
  writeFileSync(`/proc/${pid}/clear_refs`, '5');
}

function statusField(pid: number, name: string): number {
  const text = readFileSync(`/proc/${pid}/status`, 'utf8');
  return (Number(new RegExp(`${name}:\\s+(\\d+) kB`).exec(text)?.[1] ?? NaN) * 1024) / mebibyte;
}

/** Returns the log lines that indicate a bug, are not JSON, or contain terminal control characters. */
export function suspiciousLines(output: string): string[] {
  return output.split('\n').filter((line) => {
    // eslint-disable-next-line no-control-regex
    if (/[\u0000-\u0008\u000b-\u001f\u007f-\u009f]/.test(line)) return true;
    if (line !== '' && !line.startsWith('{')) return true;
    const level = Number(/^\{"level":(\d+)/.exec(line)?.[1] ?? 0);
    return level >= 60 || (level >= 50 && /"stack":/.test(line));
  });
}

/**
 * Returns the memory in MiB that a broker retains after a full garbage collection. The broker must have been started
 * with broker-probe.ts.
 */
export async function retainedMebibytes(node: NodeProcess): Promise<number> {
  const reports = (): RegExpExecArray[] => [
    ...node.output().matchAll(/^\{"level":30,"time":\d+,"retainedBytes":(\d+)\}$/gm),
  ];
  const before = reports().length;
  process.kill(node.pid, 'SIGUSR2');
  while (reports().length === before) {
    if (!node.isRunning) throw new Error('the broker exited');
    await sleep(20);
  }
  return Number(reports().at(-1)?.[1]) / mebibyte;
}

/** Returns the CPU time of the longest event loop iteration that broker-probe.ts has logged after `since`. */
export function longestIterationMs(output: string, since: number): number {
  const reports = output.matchAll(/^\{"level":30,"time":(\d+),"longIterationMs":(\d+)\}$/gm);
  return Math.max(
    0,
    ...[...reports].filter(([, time]) => Number(time) > since).map(([, , iterationMs]) => Number(iterationMs)),
  );
}

/**
 * Matches the files that a broker is expected to create. The `.next` suffix marks the temporary copy that exists while
 * a file is replaced atomically.
 */
const ownFiles = [
  /^\d+\.journal$/,
  /^__cluster_metadata-0$/,
  /^(meta|bootstrap)\.(properties|checkpoint)(\.next)?$/,
  /-checkpoint(\.next)?$/,
  /^\.(lock|lock-journal|reserve|kafka_cleanshutdown|synced-epoch)$/,
  /^\.(probe|write-test)(\.tmp)?$/,
];
const logDirectory = /^[a-zA-Z0-9._-]{1,249}-\d+(\.[a-zA-Z0-9_-]+-(delete|future))?$/;

/**
 * Returns unexpected entries in the data directory and in its parent. Such an entry suggests that a malicious topic
 * name caused a path traversal.
 */
export function unexpectedFiles(node: NodeProcess): string[] {
  const data = readdirSync(node.dataDirectory, { withFileTypes: true });
  const unexpected = data.filter(({ name }) => !ownFiles.some((own) => own.test(name)) && !logDirectory.test(name));
  const expected = new Set(['data', 'output.log', 'server.properties']);
  const beside = readdirSync(node.directory).filter((name) => !expected.has(name));
  return [...unexpected.map(({ name }) => name), ...beside];
}
