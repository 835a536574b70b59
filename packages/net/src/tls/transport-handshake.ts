/**
 * The transport handshake that precedes the first frame of a connection. With TLS, the handshake may also authenticate
 * the peer. Pending handshakes are limited in number and duration, like pending SASL authentications. A failed
 * handshake closes the connection and logs the likely cause.
 */
import type { ListenOptions, RateLimitedLog, Socket, TlsPeer } from '@tidelog/base';
import type { PendingAuthentications } from '../sasl/pending-authentications.ts';
import { handshakeAdvice, type HandshakeAdvice } from './core/handshake-advice.ts';

/**
 * Performs the transport handshake on an accepted socket. It must be called in the event loop iteration that accepted
 * the socket. `done` receives the peer's principal, or undefined if the peer was rejected and its socket destroyed.
 */
export type TransportHandshake = (socket: Socket, done: (principal: string | undefined) => void) => void;

const anonymous = 'User:ANONYMOUS';

export const plaintext: TransportHandshake = (_, done) => done(anonymous);

export interface ListenerTls {
  /** The server's certificate and key, and its trusted CAs. */
  readonly options: NonNullable<ListenOptions['tls']>;
  /** Maps a client certificate to a principal such as `User:alice`. Returns undefined if no mapping rule matches. */
  readonly principalOf: (certificate: NonNullable<TlsPeer['certificate']>) => string | undefined;
}

export interface TlsHandshakeOptions {
  readonly tls: ListenerTls;
  readonly listenerName: string;
  readonly pendingAuthentications: PendingAuthentications;
  readonly log: RateLimitedLog;
}

/** Log messages for each reason to abort a pending handshake. */
const dropped = {
  slow: 'the handshake timed out',
  'too many': 'too many handshakes are pending',
  'too many from one address': 'too many handshakes from this IP address are pending',
};

export function tlsHandshake({
  tls,
  listenerName,
  pendingAuthentications,
  log,
}: TlsHandshakeOptions): TransportHandshake {
  return (socket, done) => {
    const { remoteAddress } = socket;
    const pending = {
      remoteAddress,
      abortAuthentication: (reason: keyof typeof dropped) => socket.destroy(new Error(dropped[reason])),
    };
    const reject = (kind: string, why: string): void => {
      const fields = { listener: listenerName, remoteAddress };
      // Any client that exits or times out can disconnect during a handshake.
      log.write(kind === 'disconnected' ? 'info' : 'warn', `tls-${kind}`, fields, `TLS handshake failed: ${why}`);
    };
    const open = (peer: TlsPeer | undefined): void => {
      pendingAuthentications.remove(pending);
      const certificate = peer?.certificate;
      const principal = certificate === undefined ? anonymous : tls.principalOf(certificate);
      if (principal !== undefined) return done(principal);
      reject('name', `no rule in ssl.principal.mapping.rules matches ${certificate?.subject.replaceAll('\n', ',')}`);
      socket.destroy();
    };
    pendingAuthentications.add(pending);
    socket.handle({
      onOpen: open,
      onData: () => undefined,
      onClose: (reason) => {
        pendingAuthentications.remove(pending);
        if (reason !== undefined) {
          const { kind, text } = adviceOn(reason);
          reject(kind, text);
        }
        done(undefined);
      },
    });
  };
}

export function adviceOn({ code, message }: Error & { readonly code?: unknown }): HandshakeAdvice {
  return typeof code === 'string' ? handshakeAdvice(code) : { kind: 'dropped', text: message };
}
