/**
 * Expires the delegation tokens of a user that was deleted from the configuration, because it could still authenticate
 * with them. The broker keeps the names of its users in a file, so that it also notices a deletion while it was down.
 */
import { PeriodicTask, RateLimitedLog, type Millis } from '@tidelog/base';
import { toEnvelope } from '@tidelog/broker';
import type { DelegationTokenImage } from '@tidelog/metadata';
import { Envelope, ExpireDelegationToken } from '@tidelog/protocol';
import { tokenSecretOf } from '@tidelog/security';
import { scramNumbers } from '@tidelog/security/sasl';
import type { ActiveController } from '../links/active-controller.ts';
import type { NodeParts } from '../node-parts.ts';

const retryMs: Millis = 1000;
const sender = {
  apiVersion: 2,
  correlationId: 0,
  clientId: 'users-file',
  isByToken: false,
  remoteAddress: '127.0.0.1',
};

/**
 * Starts once the broker is `ready`, when its metadata has the current tokens and SCRAM users. Retries until no token
 * of a deleted user is left, for example while no controller is active.
 */
export function revokeTokensOfDeletedUsers(
  parts: NodeParts,
  ready: Promise<unknown>,
  connect: () => ActiveController,
): void {
  const { world, logger, config, loader, security } = parts;
  const secret = tokenSecretOf(config.settings.current['delegation.token.secret.key']);
  if (secret === undefined) return;
  const controller = connect();
  const log = new RateLimitedLog(world, logger);
  const path = `${config.metadataLogDir}/.configured-users`;
  let stored = world.disk.stat(path) === undefined ? '' : world.disk.readFile(path).toString();
  /** The users whose tokens have not been revoked, URL-encoded because the file has one per line. */
  let known = new Set(stored.split('\n').filter((line) => line !== ''));
  const readConfigured = (): Set<string> => new Set(security.configuredUsers().values().map(lineOf));

  const findRevoked = (configured: ReadonlySet<string>): DelegationTokenImage[] => {
    const { delegationTokens, scram } = loader.image;
    const isDeleted = (line: string): boolean => known.has(line) && !configured.has(line);
    return [...delegationTokens.values()].filter(({ owner, expirationTimestamp }) => {
      const user = owner.slice('User:'.length);
      if (!isDeleted(lineOf(user)) || expirationTimestamp <= world.clock.wall()) return false;
      return Object.values(scramNumbers).every((number) => scram.get(number, user) === undefined);
    });
  };
  const run = async (): Promise<{ readonly delayMs: Millis } | undefined> => {
    const configured = readConfigured();
    const tokens = findRevoked(configured);
    known = tokens.length === 0 ? configured : new Set([...known, ...configured]);
    for (const token of tokens) {
      log.write('info', 'expiring', { tokens: tokens.length }, 'expiring the delegation tokens of deleted users');
      // Only a token's owner, requester and renewers may expire it.
      const request = { hmac: secret.hmacOf(token), expiryTimePeriodMs: -1 };
      const envelope = toEnvelope(ExpireDelegationToken, request, { ...sender, principal: token.owner });
      await controller.send(Envelope, envelope);
    }
    const text = [...known].join('\n');
    if (text !== stored) await world.disk.replaceFileAsync(path, Buffer.from(text), { isPrivate: true });
    stored = text;
    return tokens.length === 0 ? { delayMs: Infinity } : undefined;
  };
  const onError = (err: unknown): void =>
    log.write('warn', 'failed', { err }, 'cannot revoke the delegation tokens of deleted users; retrying');
  const task = new PeriodicTask(world, { intervalMs: retryMs, run, onError });
  const start = (): void => {
    known = new Set([...known, ...readConfigured()]);
    ready.then(() => task.wake()).catch(() => undefined);
  };
  security.onUsersReloaded(start);
  start();
  parts.onStop(() => {
    task.stop();
    controller.close();
  });
}

const lineOf = (user: string): string => encodeURIComponent(user.toWellFormed());
