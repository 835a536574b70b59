/**
 * Server-side TLS for connections that have already been accepted. Each connection is handed to a Node.js TLS server
 * that has no listening socket of its own. That server works directly on the socket handle, so there is no JavaScript
 * stream between TLS and TCP.
 *
 * The TLS options are read for each connection. Changed options apply to new connections and do not affect open ones.
 */
import { constants } from 'node:crypto';
import type { Socket as Stream } from 'node:net';
import type * as Tls from 'node:tls';
import type { Server, TLSSocket, TlsOptions } from 'node:tls';
import { realTime } from './node-real-time.ts';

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
        if (offset === chunk.length) [at, offset] = [at + 1, 0];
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
   * disconnected without sending anything.
   */
  onFailed(error: Error | undefined): void;
}

export class TlsAcceptor {
  readonly #options: () => TlsOptions;
  readonly #handshakes = new WeakMap<Stream, Handshake>();
  #current: { readonly options: TlsOptions; readonly server: Server } | undefined;

  constructor(options: () => TlsOptions) {
    this.#options = options;
  }

  accept(stream: Stream, handshake: Handshake, delayMs = 0): void {
    this.#handshakes.set(stream, handshake);
    // A client that sends FIN during the handshake has aborted it, so close the connection.
    stream.allowHalfOpen = false;
    if (delayMs === 0) return void this.#server().emit('connection', stream);
    const onClose = (): void => {
      timer.cancel();
      const error = new Error('the connection was closed before the TLS handshake started');
      handshake.onFailed(stream.bytesRead === 0 ? undefined : error);
    };
    const timer = realTime.after(delayMs, () => {
      stream.off('close', onClose);
      this.#server().emit('connection', stream);
    });
    stream.once('close', onClose);
  }

  #server(): Server {
    const options = this.#options();
    if (this.#current?.options !== options) this.#current = { options, server: this.#createServer(options) };
    return this.#current.server;
  }

  #createServer(options: TlsOptions): Server {
    const server = nodeTls().createServer({ ...options, secureOptions: constants.SSL_OP_NO_RENEGOTIATION });
    const fail = (stream: TLSSocket, error: Error | undefined): void => {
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
      const { authorizationError, _parent } = stream as TLSSocket & { readonly _parent?: Stream };
      // A client that connects and disconnects without sending anything, such as a port probe, has not failed.
      if (_parent?.bytesRead === 0 && 'code' in error && error.code === 'ECONNRESET') return fail(stream, undefined);
      fail(stream, authorizationError ? untrustedCertificateError(authorizationError) : error);
    });
    return server;
  }

  /**
   * Finds the handshake of a TLS socket through the private `_parent` field, since Node.js has no public API for it.
   */
  #handshakeOf(stream: TLSSocket & { readonly _parent?: Stream }): Handshake | undefined {
    return stream._parent && this.#handshakes.get(stream._parent);
  }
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

/** Creates the error for an untrusted certificate from a Node.js verification code such as CERT_HAS_EXPIRED. */
function untrustedCertificateError(code: Error | string): Error {
  return Object.assign(new Error(`the peer's certificate is not trusted: ${String(code)}`), { code });
}
