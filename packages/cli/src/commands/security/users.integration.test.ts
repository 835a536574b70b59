import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, test, vi } from 'vitest';
import { FormattedNodes, runCommand } from '../../testing/formatted-nodes.ts';

const module = 'org.apache.kafka.common.security.scram.ScramLoginModule required';

test('an authenticated operator can create, list, update and delete SCRAM users', async () => {
  await using nodes = await FormattedNodes.create(1, {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'sasl.mechanism.inter.broker.protocol': 'SCRAM-SHA-512',
    'sasl.mechanism.controller.protocol': 'SCRAM-SHA-512',
    'sasl.jaas.config': `${module} username="admin" password="hush";`,
  });
  await nodes.format(1, '--standalone', '--add-scram', 'SCRAM-SHA-512=[name=first,password=a,b=c,iterations=8192]');
  await nodes.start(1);

  using log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const run = async (user: string, password: string, ...args: readonly string[]): Promise<string> => {
    log.mockClear();
    const file = join(nodes.directory, 'client.properties');
    const jaas = `${module} username="${user}" password="${password}";`;
    const lines = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=SCRAM-SHA-512', `sasl.jaas.config=${jaas}`];
    writeFileSync(file, lines.join('\n'));
    const at = ['--bootstrap-server', nodes.brokerAddress(1), '--command-config', file];
    await runCommand('security', 'users', ...args, ...at);
    return log.mock.calls.map(([line]) => String(line)).join('\n');
  };
  expect(await run('first', 'a,b=c', 'list')).toContain('first');
  expect(await run('admin', 'hush', 'set', 'alice', '--password', 'first')).toBe(
    'Set the password of alice for SCRAM-SHA-512.',
  );
  expect(await run('alice', 'first', 'list', '--json')).toContain('"user": "alice"');
  const both = ['--mechanism', 'SCRAM-SHA-256', '--mechanism', 'SCRAM-SHA-512', 'alice'];
  expect(await run('admin', 'hush', 'set', '--password', 'second', ...both)).toBe(
    'Set the password of alice for SCRAM-SHA-256 and SCRAM-SHA-512.',
  );
  await expect(run('alice', 'first', 'list')).rejects.toMatchObject({ code: 'SASL_AUTHENTICATION_FAILED' });

  // The writer keeps the pipe open, as `docker exec -i` does.
  const pipe = async (bytes: Buffer): Promise<string> => {
    const input = new PassThrough();
    input.write(bytes);
    using _in = vi.spyOn(process, 'stdin', 'get').mockReturnValue(input as never);
    return await run('admin', 'hush', 'set', 'alice');
  };
  await pipe(Buffer.from('\ufeffpiped\r\n', 'utf16le'));
  expect(await run('alice', 'piped', 'list')).toContain('alice');
  await expect(pipe(Buffer.from('pä\n', 'latin1'))).rejects.toThrow('save the file as UTF-8');
  await expect(pipe(Buffer.alloc(100_000, 'x'))).rejects.toThrow('the password is longer than 65536 bytes');

  await expect(run('admin', 'hush', 'set', 'admin', '--password', 'other')).rejects.toThrow('would be locked out');

  await run('admin', 'hush', 'delete', 'alice');
  await expect(run('alice', 'second', 'list')).rejects.toMatchObject({ code: 'SASL_AUTHENTICATION_FAILED' });
  await expect(run('admin', 'hush', 'delete', 'alice')).rejects.toMatchObject({ code: 'RESOURCE_NOT_FOUND' });
});
