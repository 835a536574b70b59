/** Tests `tidelog server` in the background and with restrictive Node.js options. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ProcessCluster, repositoryRoot, tidelogCommand, tidelogSource } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { requireTools } from '../support/requirements.ts';
import { runProgram } from '../support/run-program.ts';
import { pollOptions } from '../support/timeouts.ts';

test('kafka-server-start -daemon starts a node that survives SIGHUP and stops on SIGTERM', async () => {
  await using cluster = await ProcessCluster.prepare({ brokers: 1 });
  const { directory, propertiesFile, httpPort } = cluster.node(1);
  const command = tidelogCommand('kafka-server-start', '-daemon', propertiesFile);
  const pid = Number(/process (\d+)/.exec(await runProgram({ ...command, environment: { LOG_DIR: directory } }))?.[1]);
  const log = (): string => readFileSync(join(directory, 'kafkaServer.out'), 'utf8');
  const status = () => fetch(`http://127.0.0.1:${httpPort}/readyz`).then((response) => response.status, String);
  try {
    await expect.poll(status, pollOptions).toBe(200);
    process.kill(pid, 'SIGHUP');
    await expect.poll(log, pollOptions).toContain('SIGHUP');
    expect(log()).not.toContain('"stopping"');
    expect(await status()).toBe(200);
    process.kill(pid, 'SIGTERM');
    await expect.poll(log, pollOptions).toContain('"stopping"');
  } finally {
    // The node is not a child of this process, and may already have exited.
    await runProgram({ program: 'sh', args: ['-c', `kill -KILL ${pid}`], mayFail: true });
  }
});

test('closing the terminal of a node shuts it down cleanly', requireTools('python'), async () => {
  await using cluster = await ProcessCluster.prepare({ brokers: 1 });
  const { propertiesFile, dataDirectory } = cluster.node(1);
  // Node.js cannot create a pseudo-terminal.
  const script = `import os, pty, sys
pid, terminal = pty.fork()
if pid == 0: os.execv(sys.argv[1], sys.argv[1:])
output = b''
while b'Kafka Server started' not in output: output += os.read(terminal, 4096)
os.close(terminal)
os.waitpid(pid, 0)`;
  const { program, args } = tidelogCommand('server', propertiesFile);
  await runProgram({ program: 'python3', args: ['-c', script, program, ...args] });
  expect(existsSync(join(dataDirectory, '.kafka_cleanshutdown'))).toBe(true);
});

test('if code generation is disallowed, the errors of both HTTP listeners name that option', async () => {
  const option = '--disallow-code-generation-from-strings';
  const [admin] = await freePorts(1);
  const settings = { 'admin.listeners': `http://127.0.0.1:${admin}` };
  await using cluster = await ProcessCluster.prepare({
    brokers: 1,
    runtime: tidelogSource(repositoryRoot, [option]),
    settings,
  });
  const node = cluster.node(1);
  node.spawn();
  for (const key of ['http.listeners', 'admin.listeners']) {
    await expect.poll(() => node.output(), pollOptions).toContain(key);
    expect(node.output()).toContain(`${option} forbids. Remove that Node.js option, or set ${key}`);
  }
});
