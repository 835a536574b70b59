import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { FormattedNodes, runCommand } from '../../testing/formatted-nodes.ts';

const module = 'org.apache.kafka.common.security.scram.ScramLoginModule required';

test('a client can authenticate with a delegation token until the token is expired', async () => {
  await using nodes = await FormattedNodes.create(1, {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
    'sasl.mechanism.controller.protocol': 'SCRAM-SHA-512',
    'sasl.jaas.config': `${module} username="admin" password="hush";`,
    'delegation.token.secret.key': 'of the cluster',
  });
  await nodes.format(1, '--standalone');
  await nodes.start(1);

  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const run = async (credentials: string, ...args: readonly string[]): Promise<string> => {
    log.mockClear();
    const file = join(nodes.directory, 'client.properties');
    const jaas = `sasl.jaas.config=${module} ${credentials};`;
    writeFileSync(file, ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=SCRAM-SHA-512', jaas].join('\n'));
    await runCommand(...args, '--bootstrap-server', nodes.brokerAddress(1), '--command-config', file);
    return log.mock.calls.map(([line]) => String(line)).join('\n');
  };
  const admin = 'username="admin" password="hush"';
  for (const user of ['alice', 'bob']) {
    await run(admin, 'security', 'users', 'set', user, '--password', 'x');
  }
  const alice = 'username="alice" password="x"';
  const bob = 'username="bob" password="x"';

  const created = await run(alice, 'security', 'tokens', 'create', '--renewer-principal', 'User:bob', '--json');
  const [{ tokenId, hmac, owner }] = JSON.parse(created) as [{ tokenId: string; hmac: string; owner: string }];
  expect(owner).toBe('User:alice');
  const job = `username="${tokenId}" password="${hmac}" tokenauth="true"`;
  expect(await run(job, 'security', 'users', 'list')).toContain('alice');
  await expect(run(job, 'security', 'tokens', 'create')).rejects.toThrow('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED');

  expect(await run(bob, 'security', 'tokens', 'list')).toContain(hmac);
  expect(await run(bob, 'security', 'tokens', 'renew', hmac)).toContain('The token is valid until');
  await expect(run(admin, 'security', 'tokens', 'expire', hmac)).rejects.toThrow('owner or one of its renewers');
  expect(await run(alice, 'security', 'tokens', 'expire', '--hmac', hmac)).toBe('The token has been expired.');
  await expect(run(job, 'security', 'users', 'list')).rejects.toMatchObject({ code: 'SASL_AUTHENTICATION_FAILED' });
});
