/** Runs programs/client-features.ts, with the clusters that it connects to. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Kafka } from '@tidelog/client';
import { testCa, testClient, testNode } from '@tidelog/base';
import { createCluster, type TestCluster } from '@tidelog/testing';
import type { Clusters } from '../programs/client-features.ts';
import { runFile, type Runtime } from './runtimes.ts';
import { signedToken, tokenAudience, tokenIssuer, tokenKeys } from './token-issuer.ts';

export const user = { username: 'alice', password: 'secret' };
const tls = { ca: testCa, ...testClient };
const scram = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule required';

const securedSettings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': testNode.key,
  'ssl.keystore.certificate.chain': testNode.cert,
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.certificates': testCa,
  'listener.name.plaintext.ssl.client.auth': 'required',
  'sasl.enabled.mechanisms': ['PLAIN', ...scram, 'OAUTHBEARER'].join(','),
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.oauthbearer.expected.audience': tokenAudience,
  'sasl.oauthbearer.expected.issuer': tokenIssuer,
  'listener.name.plaintext.plain.sasl.jaas.config': `${plain} username="alice" password="secret" user_alice="secret";`,
};

/** Starts a cluster with TLS and SASL/PLAIN for `user`, which needs no client certificate. */
export function createSaslCluster(): Promise<TestCluster> {
  const overrides = { 'listener.name.plaintext.ssl.client.auth': 'none', 'sasl.enabled.mechanisms': 'PLAIN' };
  return createCluster({ settings: { ...securedSettings, ...overrides } });
}

/** Returns the program's output. `project` is a directory in which the published packages are installed. */
export async function runClientFeatures(runtime: Runtime, project: string): Promise<string> {
  const keys = join(project, 'jwks.json');
  writeFileSync(keys, tokenKeys);
  const settings = { ...securedSettings, 'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keys).href };
  await using plaintext = await createCluster();
  await using secured = await createCluster({ settings });
  await using kafka = new Kafka({ brokers: secured.bootstrap, tls, sasl: { mechanism: 'PLAIN', ...user } });
  for (const mechanism of scram) {
    await kafka.admin.alterUserScramCredentials({ [user.username]: { password: user.password, mechanism } });
  }
  const token = signedToken(user.username);
  const clusters: Clusters = { plaintext: plaintext.bootstrap, secured: secured.bootstrap, tls, user, token };
  const program = join(project, 'client-features.mts');
  const argument = join(project, 'clusters.json');
  cpSync(join(import.meta.dirname, '../programs/client-features.ts'), program);
  writeFileSync(argument, JSON.stringify(clusters));
  return await runFile(runtime, program, { args: [argument], permissions: ['env', 'net', 'read'] });
}
