/**
 * What comes before the frames of a connection: with TLS its handshake, which may say who the peer is. Handshakes are
 * bounded in time and number, like logins: they belong to strangers. One that fails closes its connection, and the log
 * says what the client probably did wrong.
 */
import type { ListenOptions, RateLimitedLog, Socket, TlsPeer } from '@tidelog/core';
import type { PendingLogins } from '../sasl/pending-logins.ts';
import { handshakeAdvice, type HandshakeAdvice } from './core/handshake-advice.ts';

/**
 * Turns an accepted socket into one that carries the frames of a known peer. Called in the accepting turn; `done` gets
 * the peer's principal, or undefined when the peer was rejected and its socket destroyed.
 */
export type SecureStep = (socket: Socket, done: (principal: string | undefined) => void) => void;

export const anonymous = 'User:ANONYMOUS';

export const plaintext: SecureStep = (_, done) => done(anonymous);

export interface ListenerTls {
  /** The server's certificate, and whom it trusts. */
  readonly options: NonNullable<ListenOptions['tls']>;
  /** Kafka's form, `User:alice`; undefined where no user goes by such a certificate. */
  readonly principalOf: (certificate: NonNullable<TlsPeer['certificate']>) => string | undefined;
}

export interface TlsStepOptions {
  readonly tls: ListenerTls;
  readonly listenerName: string;
  readonly logins: PendingLogins;
  readonly log: RateLimitedLog;
}

/** Why a handshake was not waited for any longer. */
const dropped = {
  slow: 'its handshake took too long',
  'too many': 'too many others are in the middle of their handshake',
  'too many of its address': 'too many of its address are in the middle of their handshake',
};

export function tlsStep({ tls, listenerName, logins, log }: TlsStepOptions): SecureStep {
  return (socket, done) => {
    const { remoteAddress } = socket;
    const pending = {
      remoteAddress,
      dropLogin: (reason: keyof typeof dropped) => socket.destroy(new Error(dropped[reason])),
    };
    const reject = (kind: string, why: string): void => {
      const fields = { listener: listenerName, remoteAddress };
      log.write('warn', `tls-${kind}`, fields, `a client could not connect: ${why}`);
    };
    const open = (peer: TlsPeer | undefined): void => {
      logins.remove(pending);
      const certificate = peer?.certificate;
      const principal = certificate === undefined ? anonymous : tls.principalOf(certificate);
      if (principal !== undefined) return done(principal);
      reject(
        'name',
        `no rule of ssl.principal.mapping.rules has a name for ${certificate?.subject.replaceAll('\n', ',')}`,
      );
      socket.destroy();
    };
    logins.add(pending);
    socket.handle({
      onOpen: open,
      onData: () => undefined,
      onClose: (reason) => {
        logins.remove(pending);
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
