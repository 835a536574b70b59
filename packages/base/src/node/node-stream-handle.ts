import type { Server, Socket as Stream } from 'node:net';

/** The properties of a stream's libuv handle for which Node.js has no public API. */
interface StreamHandle {
  /** The TCP handle below a TLS handle. */
  readonly _parent?: StreamHandle;
  readonly fd?: number;
  /** The number of bytes that have been passed to libuv. */
  readonly bytesWritten?: number;
  /** The number of those bytes that the kernel has not accepted yet. */
  readonly writeQueueSize?: number;
}

/** Returns the TCP handle of a stream or server. All its properties are undefined once its owner has closed. */
export function handleOf(stream: Stream | Server): StreamHandle {
  const handle = (stream as { _handle?: StreamHandle | null })._handle;
  return handle?._parent ?? handle ?? {};
}
