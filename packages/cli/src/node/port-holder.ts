/**
 * Finds the process that listens on a local port, using /proc on Linux and lsof elsewhere. It cannot identify processes
 * of other users, such as container port forwarders. Outside Linux, it finds nothing if lsof is missing.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

export interface PortHolder {
  readonly pid: number;
  /** The command line without options and directories, truncated for display. */
  readonly command: string;
}

const listening = '0A';
const commandLength = 60;

export function portHolder(port: number): PortHolder | undefined {
  const pid = process.platform === 'linux' ? holderInProc(port) : holderByLsof(port);
  return pid === undefined ? undefined : { pid, command: commandOf(pid) };
}

/** Describes a process for a message, for example `"node server.js" (process 4711)`. */
export function holderText(holder: PortHolder | undefined): string {
  if (holder === undefined) return "another user's process or a container";
  return `${holder.command === '' ? 'a process' : `"${holder.command}"`} (process ${holder.pid})`;
}

function holderInProc(port: number): number | undefined {
  const inodes = new Set(['/proc/net/tcp', '/proc/net/tcp6'].flatMap((table) => listenersIn(table, port)));
  if (inodes.size === 0) return undefined;
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.map(Number).find((pid) => socketsOf(pid).some((inode) => inodes.has(inode)));
}

/**
 * Returns the inodes of the sockets that listen on `port`. `table` is the path /proc/net/tcp or tcp6, whose
 * columns are: slot, local address (hex), remote address, state, ..., inode.
 */
function listenersIn(table: string, port: number): string[] {
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const rows = tryRead(() => readFileSync(table, 'utf8').split('\n').slice(1)) ?? [];
  return rows
    .map((row) => row.trim().split(/\s+/))
    .filter(([, local = '', , state]) => local.endsWith(suffix) && state === listening)
    .map((columns) => columns[9] ?? '');
}

function socketsOf(pid: number): string[] {
  const directory = `/proc/${pid}/fd`;
  const targets = (tryRead(() => readdirSync(directory)) ?? []).map((fd) => {
    return tryRead(() => readlinkSync(`${directory}/${fd}`)) ?? '';
  });
  return targets.flatMap((target) => /^socket:\[(\d+)\]$/.exec(target)?.[1] ?? []);
}

function holderByLsof(port: number): number | undefined {
  const { stdout } = spawnSync('lsof', ['-nP', `-iTCP:${port}`, '-sTCP:LISTEN', '-t'], { encoding: 'utf8' });
  const pid = Number.parseInt(stdout ?? '', 10);
  return Number.isNaN(pid) ? undefined : pid;
}

function commandOf(pid: number): string {
  const words =
    process.platform === 'linux'
      ? (tryRead(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8')) ?? '').split('\0')
      : (spawnSync('ps', ['-o', 'command=', '-p', String(pid)], { encoding: 'utf8' }).stdout ?? '').trim().split(' ');
  const names = words.filter((word) => !word.startsWith('-')).map((word) => word.slice(word.lastIndexOf('/') + 1));
  const text = names.join(' ').trim();
  return text.length <= commandLength ? text : `${text.slice(0, commandLength)}...`;
}

/** Returns undefined if `read` throws. The inspected process may have exited or belong to another user. */
function tryRead<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
