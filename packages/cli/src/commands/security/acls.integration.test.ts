import { expect, test, vi } from 'vitest';
import { translateKafkaTool } from '../../kafka-tools.ts';
import { FormattedNodes, runCommand } from '../../testing/formatted-nodes.ts';

test('ACLs can be created, listed and deleted, also with kafka-acls options', async () => {
  await using nodes = await FormattedNodes.create(1, {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  });
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const printed = async (...args: readonly string[]): Promise<string> => {
    log.mockClear();
    await runCommand(...args, '--bootstrap-server', nodes.brokerAddress(1));
    return log.mock.calls.map(([line]) => String(line)).join('\n');
  };
  const adding = ['kafka-acls', '--add', '--allow-principal', 'User:alice', '--consumer', '--topic', 'orders'];
  await printed(...translateKafkaTool([...adding, '--group', 'billing']));
  await printed(
    'security',
    'acls',
    'create',
    '--deny-principal',
    'bob',
    '--topic',
    'ord',
    '--resource-pattern-type',
    'prefixed',
  );
  await expect
    .poll(() => printed('security', 'acls', 'list'))
    .toMatch(/GROUP +billing +LITERAL +User:alice +ALLOW +READ +\*/);
  const ofOrders = await printed('security', 'acls', 'list', '--topic', 'orders', '--resource-pattern-type', 'match');
  expect(ofOrders).toMatch(/TOPIC +ord +PREFIXED +User:bob +DENY +ALL/);
  expect(ofOrders).not.toContain('billing');

  const ofAlice = ['security', 'acls', 'delete', '--allow-principal', 'alice', '--topic', 'orders'];
  expect(await printed(...ofAlice)).toContain('Without --operation');
  await printed(...ofAlice, '--operation', 'Read');
  await expect
    .poll(() => printed('security', 'acls', 'list', '--principal', 'alice'))
    .not.toMatch(/TOPIC +orders.+READ/);
  await printed(...translateKafkaTool(['kafka-acls', '--remove', '--group', 'billing', '--force']));
  await expect.poll(() => printed('security', 'acls', 'list', '--group', 'billing')).toBe('No ACLs found.');
  const ofBob = [
    'security',
    'acls',
    'delete',
    '--deny-principal',
    'bob',
    '--topic',
    'orders',
    '--resource-pattern-type',
  ];
  expect(await printed(...ofBob, 'any')).toContain('No ACLs matched');
  expect(await printed(...ofBob, 'match')).toMatch(/TOPIC +ord +PREFIXED +User:bob +DENY +ALL/);
  expect(await printed(...ofAlice, '--operation', 'Describe', '--resource-pattern-type', 'any')).toContain('DESCRIBE');
  await expect(printed('security', 'acls', 'delete')).rejects.toThrow('specify a resource');
});

test.each(['--producer', '--consumer', '--idempotent', '--allow-host=10.0.0.1', '--deny-host=10.0.0.1'])(
  'delete with %s but no principal is rejected instead of deleting all ACLs of the topic',
  async (option) => {
    const nowhere = ['--bootstrap-server', '127.0.0.1:1', '--timeout', '1'];
    const deleted = runCommand('security', 'acls', 'delete', '--topic', 'orders', option, ...nowhere);
    await expect(deleted).rejects.toThrow('specify --allow-principal or --deny-principal');
  },
);
