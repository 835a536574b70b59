import { expect, test, vi } from 'vitest';
import { translateKafkaTool } from '../../kafka-tools.ts';
import { FormattedNodes, runCommand } from '../../testing/formatted-nodes.ts';

test('quotas can be set, listed and deleted, also with kafka-configs options', async () => {
  await using nodes = await FormattedNodes.create(1);
  await nodes.format(1, '--standalone');
  await nodes.start(1);
  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const printed = async (...args: readonly string[]): Promise<string> => {
    log.mockClear();
    await runCommand(...args, '--bootstrap-server', nodes.brokerAddress(1));
    return log.mock.calls.map(([line]) => String(line)).join('\n');
  };
  const ofAlice = ['--user', 'alice', '--add-config', 'producer_byte_rate=1024,request_percentage=12.5'];
  expect(await printed('security', 'quotas', 'set', ...ofAlice)).toBe('Updated the quotas of user alice.');
  const ofClients = ['kafka-configs', '--alter', '--entity-type', 'users', '--entity-name', 'alice'];
  const byDefault = ['--entity-type', 'clients', '--entity-default', '--add-config', 'consumer_byte_rate=7'];
  await printed(...translateKafkaTool([...ofClients, ...byDefault]));
  await printed('security', 'quotas', 'set', '--ip', '10.0.0.7', '--add-config', 'connection_creation_rate=5');
  await expect.poll(() => printed('security', 'quotas', 'list')).toMatch(/10\.0\.0\.7 +connection_creation_rate +5/);
  const ofUsers = await printed('security', 'quotas', 'list', '--user');
  expect(ofUsers).toMatch(/alice +request_percentage +12.5/);
  expect(ofUsers).not.toContain('consumer_byte_rate');
  expect(await printed('security', 'quotas', 'list', '--user', 'alice', '--client')).toMatch(
    /alice +\(default\) +consumer_byte_rate/,
  );

  await expect(printed('security', 'quotas', 'set', '--user', 'alice', '--add-config', 'bytes=1')).rejects.toThrow(
    'bytes',
  );
  await expect(printed('security', 'quotas', 'set', '--add-config', 'producer_byte_rate=1')).rejects.toThrow(
    'specify an entity',
  );
  await printed('security', 'quotas', 'set', '--user', 'alice', '--delete-config', 'producer_byte_rate');
  await expect.poll(() => printed('security', 'quotas', 'list', '--user', 'alice')).not.toContain('producer_byte_rate');
  expect(await printed('security', 'quotas', 'delete', '--user', 'alice')).toContain('(request_percentage)');
  await expect.poll(() => printed('security', 'quotas', 'list', '--user', 'alice')).toBe('No quotas found.');
});
