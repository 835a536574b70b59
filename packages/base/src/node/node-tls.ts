/**
 * Server-side TLS for connections that have already been accepted. Each connection is handed to a Node.js TLS server
 * that has no listening socket of its own. That server works directly on the socket handle, so there is no JavaScript
 * stream between TLS and TCP.
 *
 * The TLS options are read for each connection. Changed options apply to new connections and do not affect open ones.
 */
import { constants } from 'node:crypto';
import { Socket as Stream } from 'node:net';
import type * as Tls from 'node:tls';
import type { Server, TLSSocket, TlsOptions } from 'node:tls';
import type { ConnectionTasks } from './node-connection-tasks.ts';
import { realTime, type RealTimer } from './node-real-time.ts';
import { unsupportedNodeError } from './node-unsupported.ts';

/** Loads `node:tls` on first use, which lets plaintext clients and CLI commands start 20 ms faster. */
export function nodeTls(): typeof Tls {
  return process.getBuiltinModule('node:tls');
}

/** A TLS stream keeps a buffer of the size of its largest write until it closes. */
const maxWriteBytes = 65_536;

/**
 * Patches a TLS stream to encrypt at most 64 KiB at a time. By default, Node.js copies all pending writes into one
 * buffer and encrypts it into another, which even an idle connection keeps. Small buffers are still coalesced.
 */
export function writeLargeBuffersSeparately(stream: TLSSocket): void {
  const write = stream._write.bind(stream);
  const writeJoined = stream._writev?.bind(stream);
  if (writeJoined === undefined) return;
  const writeAll = (pieces: readonly Piece[], done: (error?: Error | null) => void): void => {
    let at = 0;
    let offset = 0;
    const next = (error?: Error | null): void => {
      if (error || at === pieces.length) return done(error);
      const run: Piece[] = [];
      for (let free = maxWriteBytes; free > 0 && at < pieces.length;) {
        const { chunk, encoding } = pieces[at] as Piece;
        const part = chunk.subarray(offset, offset + free);
        run.push({ chunk: part, encoding });
        free -= part.length;
        offset += part.length;
        if (offset === chunk.length) {
          at = at + 1;
          offset = 0;
        }
      }
      writeJoined(run, next);
    };
    next();
  };
  stream._writev = writeAll;
  stream._write = (chunk: Buffer, encoding, done) =>
    chunk.length <= maxWriteBytes ? write(chunk, encoding, done) : writeAll([{ chunk, encoding }], done);
}

interface Piece {
  readonly chunk: Buffer;
  readonly encoding: BufferEncoding;
}

/** Receives the result of a TLS handshake. Exactly one method is called, once. */
export interface Handshake {
  onSecure(stream: TLSSocket): void;
  /**
   * Called if the handshake fails. The connection is already closed or closing. `error` is undefined if the client
   * disconnected without sending anything, as a port probe does.
   */
  onFailed(error: Error | undefined): void;
}

/** The default of Node.js. */
const defaultHandshakeTimeoutMs = 120_000;

export class TlsAcceptor {
  readonly #options: () => TlsOptions;
  readonly #tasks: ConnectionTasks;
  readonly #handshakes = new WeakMap<Stream, Handshake>();
  #current: { readonly options: TlsOptions; readonly server: Server } | undefined;

  constructor(options: () => TlsOptions, tasks: ConnectionTasks) {
    checkTcpStreamIsExposed();
    this.#options = options;
    this.#tasks = tasks;
  }

  /**
   * Queues the handshake once `delayMs` has passed and the ClientHello has arrived. The expensive key exchange and
   * signature then run within the budget of the tasks, and a silent connection needs no TLS state.
   */
  accept(stream: Stream, handshake: Handshake, delayMs = 0): void {
    this.#handshakes.set(stream, handshake);
    // A client that sends FIN during the handshake has aborted it, so close the connection.
    stream.allowHalfOpen = false;
    let timer: RealTimer | undefined;
    const start = (clientHello: Buffer): void => {
      if (!stream.readable) return;
      stream.off('close', onClose);
      stream.unshift(clientHello);
      this.#server().emit('connection', stream);
    };
    const onReadable = (): void => {
      timer?.cancel();
      // Only an empty stream notices a FIN. A client that times out while it is queued then costs no handshake.
      const clientHello = stream.read() as Buffer | null;
      if (clientHello !== null) this.#tasks.add(() => start(clientHello));
    };
    const awaitClientHello = (): void => {
      const { handshakeTimeout = defaultHandshakeTimeoutMs } = this.#options();
      timer = realTime.after(handshakeTimeout, onTimeout);
      stream.once('readable', onReadable);
    };
    const onTimeout = (): void => {
      stream.off('close', onClose).destroy();
      handshake.onFailed(handshakeError('ERR_TLS_HANDSHAKE_TIMEOUT', 'the client did not start the TLS handshake'));
    };
    const onClose = (): void => {
      timer?.cancel();
      if (stream.bytesRead === 0) return handshake.onFailed(undefined);
      handshake.onFailed(handshakeError('ECONNRESET', 'the connection was closed before the TLS handshake started'));
    };
    // Either `onClose` or the TLS stream reports the error.
    stream.on('error', () => undefined);
    stream.once('close', onClose);
    if (delayMs === 0) awaitClientHello();
    else timer = realTime.after(delayMs, awaitClientHello);
  }

  #server(): Server {
    const options = this.#options();
    if (this.#current?.options !== options) this.#current = { options, server: this.#createServer(options) };
    return this.#current.server;
  }

  #createServer(options: TlsOptions): Server {
    const server = nodeTls().createServer({ ...options, secureOptions: constants.SSL_OP_NO_RENEGOTIATION });
    const fail = (stream: TLSSocket, error: Error): void => {
      this.#handshakeOf(stream)?.onFailed(error);
      stream.destroy();
    };
    server.on('secureConnection', (stream) => {
      stream.allowHalfOpen = true;
      closeOnRenegotiation(stream);
      const isUntrusted = !stream.authorized && stream.getPeerX509Certificate() !== undefined;
      if (isUntrusted) fail(stream, untrustedCertificateError(stream.authorizationError));
      else this.#handshakeOf(stream)?.onSecure(stream);
    });
    server.on('tlsClientError', (error, stream) => {
      const { authorizationError } = stream;
      fail(stream, authorizationError ? untrustedCertificateError(authorizationError) : error);
    });
    return server;
  }

  #handshakeOf(stream: TLSSocket): Handshake | undefined {
    const tcpStream = tcpStreamOf(stream);
    return tcpStream && this.#handshakes.get(tcpStream);
  }
}

/** Reads the private `_parent` field, because Node.js has no public API for the stream below a TLS stream. */
function tcpStreamOf(stream: TLSSocket & { readonly _parent?: Stream }): Stream | undefined {
  return stream._parent;
}

/** Throws if `tcpStreamOf` does not work, because every connection would then hang after its handshake. */
function checkTcpStreamIsExposed(): void {
  const { TLSSocket: TlsStream, createSecureContext } = nodeTls();
  const tcpStream = new Stream();
  // The empty list keeps Node.js from loading its root certificates.
  const stream = new TlsStream(tcpStream, { isServer: true, secureContext: createSecureContext({ ca: [] }) });
  const isExposed = tcpStreamOf(stream) === tcpStream;
  stream.destroy();
  if (!isExposed) throw unsupportedNodeError('a TLS listener', 'the private field TLSSocket._parent');
}

/**
 * Closes the connection if the peer attempts TLS renegotiation. OpenSSL would ignore the attempt and leave the
 * connection open. TLS 1.3 has no renegotiation.
 */
function closeOnRenegotiation(stream: TLSSocket): void {
  if (stream.getProtocol() === 'TLSv1.3') return;
  stream.disableRenegotiation();
  stream.on('error', () => stream.destroy());
}

/** Creates an error with the code that Node.js uses for the same failure later in the handshake. */
function handshakeError(code: string, message: string): Error {
  return Object.assign(new Error(message), { code });
}

/** Creates the error for an untrusted certificate from a Node.js verification code such as CERT_HAS_EXPIRED. */
function untrustedCertificateError(code: Error | string): Error {
  return Object.assign(new Error(`the peer's certificate is not trusted: ${String(code)}`), { code });
}
