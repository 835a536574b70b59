/**
 * Expires the delegation tokens of a user that was deleted from `sasl.users.file`, because it could still authenticate
 * with them. Only a token's owner, requester and renewers may expire it, so the broker forwards a request as the owner.
 */
import { PeriodicTask, type Millis } from '@tidelog/base';
import { toEnvelope } from '@tidelog/broker';
import type { DelegationTokenImage } from '@tidelog/metadata';
import { Envelope, ExpireDelegationToken } from '@tidelog/protocol';
import { tokenSecretOf } from '@tidelog/security';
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

/** Retries until the metadata no longer has such a token, for example while no controller is active. */
export function revokeTokensOfDeletedUsers(parts: NodeParts, connect: () => ActiveController): void {
  const { world, logger, config, loader } = parts;
  const secret = tokenSecretOf(config.settings.current['delegation.token.secret.key']);
  if (secret === undefined) return;
  const controller = connect();
  let pending: readonly DelegationTokenImage[] = [];
  const isValid = ({ tokenId }: DelegationTokenImage): boolean =>
    (loader.image.delegationTokens.get(tokenId)?.expirationTimestamp ?? 0) > world.clock.wall();
  const task = new PeriodicTask(world, {
    intervalMs: retryMs,
    run: async () => {
      pending = pending.filter(isValid);
      for (const token of pending) {
        const request = { hmac: secret.hmacOf(token), expiryTimePeriodMs: -1 };
        const envelope = toEnvelope(ExpireDelegationToken, request, { ...sender, principal: token.owner });
        await controller.send(Envelope, envelope);
      }
      return pending.length === 0 ? { delayMs: Infinity } : undefined;
    },
    onError: (error) => logger.debug({ err: error }, 'failed to expire a delegation token; retrying'),
  });
  parts.security.onUsersDeleted((users) => {
    const owners = new Set(users.map((user) => `User:${user}`));
    const tokens = [...loader.image.delegationTokens.values()].filter(({ owner }) => owners.has(owner));
    if (tokens.length === 0) return;
    logger.info({ tokens: tokens.length }, 'expiring the delegation tokens of the users deleted from sasl.users.file');
    pending = [...pending, ...tokens];
    task.start(0);
  });
  parts.onStop(() => {
    task.stop();
    controller.close();
  });
}
