/**
 * Checks what the security guide and the threat model state about mutual TLS, on the node of
 * `tidelog security certs dev`.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { silentLogger } from '@tidelog/base';
import { Kafka } from '@tidelog/client';
import { tidelogCommand } from '@tidelog/harness';
import { createCertificateAuthority, issueCertificate } from '@tidelog/security';
import { freePorts } from '@tidelog/testing';
import { expect, onTestFinished, test } from 'vitest';
import { BackgroundProcess } from '../support/background-process.ts';
import { Operator } from '../support/operator.ts';
import { requireThat } from '../support/requirements.ts';
import { pollOptions } from '../support/timeouts.ts';

const page = 'docs/operate/security.md';
const withBash = requireThat(process.platform !== 'win32', 'run the shell commands on Linux or macOS');

/** Follows "Encryption with TLS" on free ports, with additional lines in `server.properties`. */
async function startNode(...settings: readonly string[]) {
  const [port, controllerPort] = await freePorts(2);
  const brokers = `localhost:${port}`;
  const operator = new Operator(brokers);
  await operator.step(page, 'tidelog security certs dev');
  await operator.run(`
    sed -i.orig 's/:9093/:${port}/; s/:9094/:${controllerPort}/' certs/*.properties
    echo '${['http.listeners=', 'admin.listeners=', ...settings].join('\n')}' >> certs/server.properties`);
  const node = new BackgroundProcess({
    ...tidelogCommand('server', 'certs/server.properties'),
    cwd: operator.directory,
  });
  onTestFinished(async () => {
    node.kill('SIGKILL');
    await node.exited;
    operator[Symbol.dispose]();
  });
  await operator.waitFor('tidelog topics list --command-config certs/admin.properties');
  await operator.step(page, 'tidelog produce hello "hello, world" --command-config certs/admin.properties');
  const read = (name: string): string => readFileSync(operator.path(name), 'utf8');
  const connect = (keystore?: string, servername = 'localhost'): Kafka => {
    const identity = keystore === undefined ? {} : { key: read(keystore), cert: read(keystore) };
    return new Kafka({ brokers, tls: { ca: read('certs/ca.pem'), servername, ...identity }, logger: silentLogger });
  };
  const listTopics = async (keystore?: string, servername?: string) => {
    await using kafka = connect(keystore, servername);
    return await kafka.admin.listTopics({ signal: AbortSignal.timeout(2000) });
  };
  return { operator, read, connect, listTopics };
}

test('a node with development certificates serves its client, and loads a rotated certificate', withBash, async () => {
  const { operator, listTopics } = await startNode();
  const listAtNewName = () => listTopics('certs/admin.pem', 'kafka.example');
  await expect(listAtNewName()).rejects.toThrow();
  await operator.run('tidelog security certs dev --host kafka.example');
  await expect.poll(listAtNewName, pollOptions).toEqual(['hello']);
});

test('AlterConfigs on the cluster can trust another CA and turn off client certificates', withBash, async () => {
  const { operator, read, connect, listTopics } = await startNode(
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'ssl.principal.mapping.rules=RULE:.*CN=([a-z]+).*/$1/',
    'super.users=User:admin;User:node',
  );
  await operator.run('tidelog security certs dev --user mallory');
  const subject = { organization: 'mallory', days: 1 };
  const ownCa = await createCertificateAuthority({ ...subject, commonName: 'CA' });
  const forged = await issueCertificate(ownCa, { ...subject, commonName: 'admin' });
  writeFileSync(operator.path('forged.pem'), forged.key + forged.cert);
  await using admin = connect('certs/admin.pem');
  await using mallory = connect('certs/mallory.pem');
  const alter = (key: string, value: string) =>
    mallory.admin.alterConfig({ broker: 1 }, { [`listener.name.ssl.${key}`]: value });
  await expect(alter('ssl.client.auth', 'none')).rejects.toMatchObject({ code: 'CLUSTER_AUTHORIZATION_FAILED' });
  await Promise.all([undefined, 'forged.pem'].map((keystore) => expect(listTopics(keystore)).rejects.toThrow()));

  await admin.admin.createAcls([
    { principal: 'User:mallory', resourceType: 'CLUSTER', resourceName: 'kafka-cluster', operation: 'ALTER_CONFIGS' },
  ]);
  const authorities = read('certs/ca.pem') + ownCa.cert;
  await expect.poll(() => alter('ssl.truststore.certificates', authorities), pollOptions).toBeUndefined();
  await expect.poll(() => listTopics('forged.pem'), pollOptions).toEqual(['hello']);

  await alter('ssl.client.auth', 'none');
  await expect.poll(() => listTopics(), pollOptions).toEqual([]);
});
