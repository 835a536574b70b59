/**
 * SASL/PLAIN (RFC 4616). The password is sent in cleartext, so use this mechanism only over TLS.
 *
 *   [authorization ID] NUL user NUL password
 */
import { authenticated, failed, type ServerStep } from '@tidelog/net';

export interface PlainUsers {
  passwordOf(user: string): string | undefined;
  /** Compares two strings in constant time. */
  isSame(one: string, other: string): boolean;
}

export function plainMessage(user: string, password: string): Buffer {
  return Buffer.from(`\0${user}\0${password}`);
}

export function checkPlain(users: PlainUsers, message: Buffer): ServerStep {
  const [authorizationId, user, password, ...more] = message.toString().split('\0');
  if (!user || !password || more.length > 0)
    return failed('malformed PLAIN message: expected a user name and a password');
  if (authorizationId !== '' && authorizationId !== user) {
    return failed('the authorization ID differs from the user name', user);
  }
  const known = users.passwordOf(user);
  // Compare for unknown users too, so that timing does not reveal which users exist.
  const isRight = users.isSame(password, known ?? '');
  if (known === undefined) return failed('unknown user for PLAIN', user);
  return isRight && known !== '' ? authenticated(user) : failed('invalid password', user);
}
