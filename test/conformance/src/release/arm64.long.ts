/**
 * Runs the packages on the arm64 build of Node.js, with QEMU emulating the Cortex-A53 of a Raspberry Pi 3. That finds
 * instructions that the processor lacks, such as the ARMv8.1 atomics, but shows neither its speed nor its memory model.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Kafka } from '@tidelog/client';
import { toolPath } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { packAll } from '../../../../scripts/release/pack.ts';
import { root, runIn } from '../support/installed-packages.ts';
import { requireTools } from '../support/requirements.ts';

const codecs = ['gzip', 'snappy', 'lz4', 'zstd'] as const;
const cwd = mkdtempSync(join(tmpdir(), 'tidelog-arm64-'));
const node = join(cwd, 'node');
/** Packing and each emulated test need a minute or more of CPU time, and a busy machine can be ten times slower. */
const timeout = 1_800_000;

afterAll(() => rmSync(cwd, { recursive: true, force: true }));

async function startServer(httpPort: number | undefined) {
  const args = ['node_modules/tidelog/bin/tidelog.mjs', 'server', 'server.properties'];
  const server = spawn(node, args, { cwd, stdio: ['ignore', 'ignore', 'inherit'] });
  onTestFinished(() => void server.kill('SIGKILL'));
  const status = async (): Promise<number> => (await fetch(`http://127.0.0.1:${httpPort}/readyz`)).status;
  await expect.poll(status, { timeout: timeout / 2, interval: 2000 }).toBe(200);
  return server;
}

describe('on a Cortex-A53', requireTools('qemu-arm64', 'arm64-node', 'kcat'), () => {
  beforeAll(async () => {
    const files = await packAll(join(cwd, 'release'));
    writeFileSync(join(cwd, 'package.json'), '{"private":true}');
    runIn(cwd, 'npm', 'install', '--ignore-scripts', '--cpu=arm64', '--os=linux', '--libc=glibc', ...files.values());
    // Child processes must start through the emulator too.
    writeFileSync(`${node}.cjs`, `process.execPath = ${JSON.stringify(node)};`);
    const command = `qemu-aarch64 -cpu cortex-a53 -L /usr/aarch64-linux-gnu "${toolPath('arm64-node')}"`;
    writeFileSync(node, `#!/bin/sh\nulimit -c 0\nexec ${command} -r "${node}.cjs" "$@"\n`, { mode: 0o755 });
  }, timeout);

  test('a server converts between all codecs over TLS, and recovers after a kill', { timeout }, async () => {
    const [port, controllerPort, httpPort] = await freePorts(3);
    const address = `localhost:${port}`;
    const request = 'req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost';
    const key = runIn(cwd, 'openssl', ...request.split(' '), '-keyout', '-', '-out', 'ca.pem');
    const ca = readFileSync(join(cwd, 'ca.pem'), 'utf8');
    writeFileSync(join(cwd, 'node.pem'), key + ca);
    const settings = `log.dirs=data listeners=SSL://${address},CONTROLLER://localhost:${controllerPort}
      inter.broker.listener.name=SSL listener.security.protocol.map=SSL:SSL,CONTROLLER:PLAINTEXT
      ssl.keystore.type=PEM ssl.keystore.location=node.pem ssl.truststore.type=PEM ssl.truststore.location=ca.pem
      http.listeners=http://127.0.0.1:${httpPort} admin.listeners=`;
    writeFileSync(join(cwd, 'server.properties'), settings.replaceAll(/\s+/g, '\n'));
    const connect = `-b ${address} -m 60 -X security.protocol=ssl -X ssl.ca.location=ca.pem`;
    const kcat = (args: string, input?: string): string =>
      execFileSync('kcat', `${connect} ${args}`.split(' '), { cwd, input, encoding: 'utf8', timeout: 120_000 });

    const server = await startServer(httpPort);
    await using kafka = new Kafka({ brokers: [address], tls: { ca } });
    for (const name of codecs) await kafka.admin.createTopics({ [name]: { config: { 'compression.type': name } } });
    let expected = '';
    for (const codec of codecs) {
      const line = `${Array.from({ length: 9000 }, (_, index) => codec + index).join()}\n`;
      for (const topic of codecs) kcat(`-P -t ${topic} -z ${codec}`, line);
      expected += line;
    }
    // A new native library fails here until this test uses it.
    const mapped = readFileSync(`/proc/${server.pid}/maps`, 'utf8');
    const libraries = globSync('node_modules/**/*.node', { cwd }).map((path) => basename(path));
    expect(libraries.filter((name) => !mapped.includes(name))).toEqual(['snappy.linux-arm64-gnu.node']);

    server.kill('SIGKILL');
    await once(server, 'exit');
    await startServer(httpPort);
    for (const topic of codecs) expect(kcat(`-C -t ${topic} -e -q -X check.crcs=true`) === expected, topic).toBe(true);
  });

  test('the packages pass their smoke test', { timeout }, () => {
    cpSync(join(root, 'scripts/release/smoke-test.mjs'), join(cwd, 'smoke-test.mjs'));
    const args = ['--test-reporter=tap', 'smoke-test.mjs'];
    const { status, stdout } = spawnSync(node, args, { cwd, encoding: 'utf8', timeout });
    expect(status, stdout).toBe(0);
  });
});
