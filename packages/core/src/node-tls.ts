/**
 * The server's side of TLS, over connections that were accepted already: Node's own TLS server, which does not listen
 * itself. It works on the sockets' handles, so no stream of JavaScript's lies between TLS and the connection.
 *
 * Its options are asked for at each connection: others than before are taken from then on, and what is open lives on.
 */
import { constants } from 'node:crypto';
import type { Socket as Stream } from 'node:net';
import type * as Tls from 'node:tls';
import type { Server, TLSSocket, TlsOptions } from 'node:tls';

/** Loaded when first needed: commands and clients that speak plaintext start without it, 20 ms sooner. */
export function nodeTls(): typeof Tls {
  return process.getBuiltinModule('node:tls');
}

/** From here on a write of its own costs less than copying. */
const largePieceBytes = 131_072;

/**
 * What waits to be written Node copies into one buffer before it is encrypted. Large pieces go one by one from here on:
 * that saves a fifth of what sending costs, and memory for all that waits. Small ones are still joined.
 */
export function writeLargePiecesApart(stream: TLSSocket): void {
  const write = stream._write.bind(stream);
  const writeJoined = stream._writev?.bind(stream);
  if (writeJoined === undefined) return;
  stream._writev = (pieces, done) => {
    let at = 0;
    const next = (error?: Error | null): void => {
      const piece = pieces[at];
      if (error || piece === undefined) return done(error);
      const start = at++;
      if (isLarge(piece)) return write(piece.chunk, piece.encoding, next);
      while (at < pieces.length && !isLarge(pieces[at])) at++;
      writeJoined(pieces.slice(start, at), next);
    };
    next();
  };
}

const isLarge = (piece: { readonly chunk: Uint8Array } | undefined): boolean =>
  piece !== undefined && piece.chunk.length >= largePieceBytes;

/** One of them is called, once. */
export interface Handshake {
  onSecure(stream: TLSSocket): void;
  /** The connection is closed, or about to be. */
  onFailed(error: Error): void;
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
    // Who ends its side before it is secure has given up.
    stream.allowHalfOpen = false;
    if (delayMs === 0) return void this.#server().emit('connection', stream);
    const onClose = (): void => {
      clearTimeout(timer);
      handshake.onFailed(new Error('closed before its handshake began'));
    };
    const timer = setTimeout(() => {
      stream.off('close', onClose);
      this.#server().emit('connection', stream);
    }, delayMs);
    stream.once('close', onClose);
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
      const isDistrusted = !stream.authorized && stream.getPeerX509Certificate() !== undefined;
      if (isDistrusted) fail(stream, distrust(stream.authorizationError));
      else this.#handshakeOf(stream)?.onSecure(stream);
    });
    server.on('tlsClientError', (error, stream) => {
      const { authorizationError } = stream;
      fail(stream, authorizationError ? distrust(authorizationError) : error);
    });
    return server;
  }

  /** Node does not tell officially over which connection a TLS socket goes, and knows no other way to find out. */
  #handshakeOf(stream: TLSSocket & { readonly _parent?: Stream }): Handshake | undefined {
    return stream._parent && this.#handshakes.get(stream._parent);
  }
}

/** OpenSSL declines it in silence, and leaves the connection open. TLS 1.3 has no such thing. */
function closeOnRenegotiation(stream: TLSSocket): void {
  if (stream.getProtocol() === 'TLSv1.3') return;
  stream.disableRenegotiation();
  stream.on('error', () => stream.destroy());
}

/** Node's code for why a certificate does not count, such as CERT_HAS_EXPIRED. */
function distrust(code: Error | string): Error {
  return Object.assign(new Error(`the peer's certificate is not trusted: ${String(code)}`), { code });
}
