/**
 * Accepts bursts of TCP connections. libuv accepts one connection per event loop iteration, and a saturated broker runs
 * fewer than a hundred iterations per second. Where `node:ffi` is available, `accept4` takes the other waiting
 * connections. Elsewhere they stay in the listen backlog until libuv reaches them.
 */
import { Socket as Stream, type Server } from 'node:net';
import type { ConnectionTasks } from './node-connection-tasks.ts';
import { optionalSystemCalls } from './node-ffi.ts';
import { handleOf } from './node-stream-handle.ts';

export const streamOptions = { allowHalfOpen: true, highWaterMark: 1 };
/** SOCK_NONBLOCK and SOCK_CLOEXEC. */
const acceptFlags = 0o4000 | 0o2000000;
/** libuv alone accepts this many connections, so that a starting node does not spend 3 ms on loading `node:ffi`. */
const startupConnections = 16;

const systemCalls = optionalSystemCalls(
  ({ dlopen }) =>
    dlopen(null, { accept4: { arguments: ['i32', 'pointer', 'pointer', 'i32'], return: 'i32' } }).functions,
);

/**
 * Makes the server check for another waiting connection after each one. Each accept queues behind the handshakes
 * of earlier connections, so most of a large burst waits in the kernel, where it takes none of the broker's memory.
 */
export function acceptBursts(server: Server, tasks: ConnectionTasks): void {
  let connections = 0;
  let isQueued = false;
  const acceptNext = (): void => {
    isQueued = false;
    const stream = acceptWaiting(server);
    if (stream !== undefined) server.emit('connection', stream);
  };
  server.on('connection', () => {
    connections++;
    if (isQueued || connections < startupConnections) return;
    isQueued = true;
    tasks.add(acceptNext);
  });
}

/** Returns undefined if no connection is waiting, and after any error. libuv's next accept handles a lasting error. */
function acceptWaiting(server: Server): Stream | undefined {
  const listeningFd = handleOf(server).fd;
  if (listeningFd === undefined) return undefined;
  const fd = systemCalls()?.accept4(listeningFd, 0n, 0n, acceptFlags) ?? -1;
  return fd < 0 ? undefined : new Stream({ ...streamOptions, fd });
}
