/** Follows the OAuth guide with Keycloak, which has a certificate from a private CA and issues short-lived tokens. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { testCa, testNode } from '@tidelog/base';
import { formatProperties, replicationSettings, type NodeSettings } from '@tidelog/config';
import { ProcessCluster, toolPath } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { BackgroundProcess } from '../support/background-process.ts';
import { codeBlocks, documentedSettings } from '../support/documented-commands.ts';
import { Operator } from '../support/operator.ts';
import { requireTools } from '../support/requirements.ts';
import { openEgressProxy, proxiedUrl } from './egress-proxy.ts';

const guide = 'docs/operate/security.md';
const tokenPath = '/realms/main/protocol/openid-connect/token';
const urlKey = 'sasl.oauthbearer.token.endpoint.url';

async function startKeycloak(operator: Operator, httpPort: number, httpsPort: number): Promise<BackgroundProcess> {
  const home = operator.path('keycloak');
  await operator.run(`mkdir keycloak; tar -xzf ${toolPath('keycloak')} -C keycloak --strip-components 1`);
  const shop = JSON.parse(codeBlocks(guide, 'Keycloak', 'json')[0]) as object;
  const durable = { ...shop, clientId: 'job', attributes: { 'access.token.lifespan': '1800' } };
  const clients = [shop, durable, { ...shop, clientId: 'unmapped', protocolMappers: [] }];
  mkdirSync(`${home}/data/import`, { recursive: true });
  const realm = { realm: 'main', enabled: true, accessTokenLifespan: 20, clients };
  writeFileSync(`${home}/data/import/main-realm.json`, JSON.stringify(realm));
  for (const [name, pem] of Object.entries({ ...testNode, ca: testCa }))
    writeFileSync(operator.path(`${name}.pem`), pem);
  const environment = {
    KC_HTTP_HOST: '127.0.0.1',
    KC_HTTP_PORT: String(httpPort),
    KC_HTTPS_PORT: String(httpsPort),
    KC_HOSTNAME: `https://127.0.0.1:${httpsPort}`,
    KC_HTTPS_CERTIFICATE_FILE: operator.path('cert.pem'),
    KC_HTTPS_CERTIFICATE_KEY_FILE: operator.path('key.pem'),
    JAVA_OPTS_APPEND: '-XX:TieredStopAtLevel=1',
  };
  return new BackgroundProcess({
    program: 'sh',
    args: [`${home}/bin/kc.sh`, 'start-dev', '--import-realm'],
    environment,
  });
}

test(
  'nodes and the CLI authenticate with Keycloak, and doctor names its outage',
  { ...requireTools('keycloak', 'jq'), timeout: 1_800_000 },
  async () => {
    const [httpPort = 0, httpsPort = 0] = await freePorts(2);
    const url = `https://127.0.0.1:${httpsPort}`;
    await using cluster = await ProcessCluster.prepare({ brokers: 2, settings: replicationSettings(2) });
    using operator = new Operator(cluster.bootstrap, { 'server.properties': cluster.node(1).propertiesFile });
    using keycloak = await startKeycloak(operator, httpPort, httpsPort);
    const client = documentedSettings(guide, 'Obtaining tokens', {
      SASL_SSL: 'SASL_PLAINTEXT',
      'https://issuer.example/token': url + tokenPath,
      '/etc/tidelog': operator.directory,
    });
    const configFlag = (name: string, changes: NodeSettings = {}): string => {
      writeFileSync(operator.path(name), formatProperties({ ...client, ...changes }));
      return `--command-config ${name}`;
    };
    for (const node of cluster.nodes) {
      node.configure({
        ...client,
        ...documentedSettings(guide, 'Keycloak', { 'https://keycloak.example': url }),
        'security.protocol': undefined,
        'sasl.mechanism': undefined,
        'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
        'sasl.enabled.mechanisms': 'OAUTHBEARER',
        'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
        'sasl.mechanism.controller.protocol': 'OAUTHBEARER',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:shop;User:job',
      });
    }
    // The first start builds the server and its database, which takes about a minute of CPU time.
    await expect.poll(() => keycloak.output, { timeout: 900_000 }).toMatch(/Listening on|ERROR|Exception in thread/);
    expect(keycloak.output).toContain('Listening on');
    const grant = `-u job:shop-secret -d grant_type=client_credentials 127.0.0.1:${httpPort}${tokenPath}`;
    await operator.run(`curl -sf ${grant} | jq -r .access_token > token`);
    const dryRun = 'tidelog server server.properties --dry-run';
    await operator.waitFor(dryRun);
    const wrongSecret = '--override sasl.oauthbearer.client.credentials.client.secret=wrong';
    await expect(operator.run(`${dryRun} ${wrongSecret}`)).rejects.toThrow('HTTP status 401');
    await cluster.startAll();

    const asShop = configFlag('shop');
    const asJob = configFlag('job', { [urlKey]: `file://${operator.path('token')}` });
    await operator.run(`seq 50 | tidelog produce orders ${asShop}`);
    const proxy = `env ${(await openEgressProxy(operator, httpPort)).join(' ')} NODE_EXTRA_CA_CERTS=`;
    const proxied = configFlag('proxied', { [urlKey]: proxiedUrl + tokenPath });
    expect(await operator.run(`${proxy} tidelog topics list ${proxied}`)).toContain('orders');
    const untrusting = configFlag('untrusting', { 'sasl.jaas.config': undefined });
    await expect(operator.run(`tidelog topics list ${untrusting}`)).rejects.toThrow(
      /token request .* unable to verify/,
    );
    const unmapped = configFlag('unmapped', { 'sasl.oauthbearer.client.credentials.client.id': 'unmapped' });
    await expect(operator.run(`tidelog topics list ${unmapped}`)).rejects.toThrow(/authentication/i);
    const logs = (): string => cluster.nodes.map((node) => node.output()).join('');
    await expect.poll(logs).toMatch(/aud claim is .*, but sasl.oauthbearer.expected.audience is kafka/);

    keycloak.kill('SIGSTOP');
    await expect(operator.run(`tidelog doctor ${asShop}`)).rejects.toThrow(/token\s+request\s+to/);
    const diagnosis = `{ tidelog doctor --json ${asJob} || true; } | jq -c '.findings[] | [.cause, .problem]'`;
    await operator.waitFor(diagnosis, /^\["identity-provider.*no response within(?!.*network-partition)/s);
    keycloak.kill('SIGCONT');
    await operator.waitFor(`tidelog doctor ${asShop}`);
    await operator.run(`
    seq 51 100 | tidelog produce orders ${asShop}
    tidelog consume orders --exit ${asJob} | sort -n | diff - <(seq 100)`);
  },
);
