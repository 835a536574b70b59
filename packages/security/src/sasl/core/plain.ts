/**
 * PLAIN (RFC 4616): the name and the password as they are, so only for connections that are encrypted.
 *
 *   [authorization id] NUL user NUL password
 */
import { authenticated, failed, type ServerStep } from '@tidelog/net';

export interface PlainUsers {
  passwordOf(user: string): string | undefined;
  /** Takes as long for two texts that differ early as for two that are the same. */
  isSame(one: string, other: string): boolean;
}

export function plainMessage(user: string, password: string): Buffer {
  return Buffer.from(`\0${user}\0${password}`);
}

export function checkPlain(users: PlainUsers, message: Buffer): ServerStep {
  const [authorizationId, user, password, ...more] = message.toString().split('\0');
  if (!user || !password || more.length > 0) return failed('the PLAIN message is not a user name and a password');
  if (authorizationId !== '' && authorizationId !== user) {
    return failed('the client logs in as one user and wants to act as another (authorization id)', user);
  }
  const known = users.passwordOf(user);
  // An unknown user costs the same comparison as a known one.
  const isRight = users.isSame(password, known ?? '');
  if (known === undefined) return failed('there is no such user for PLAIN', user);
  return isRight && known !== '' ? authenticated(user) : failed('the password is wrong', user);
}
