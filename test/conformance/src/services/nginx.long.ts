/** Uses the console in Chromium behind nginx, and with an external registry behind an egress proxy. */
import { writeFileSync } from 'node:fs';
import { testNode } from '@tidelog/base';
import { toolPath } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { expect, test } from 'vitest';
import { BackgroundProcess } from '../support/background-process.ts';
import { launchChromium } from '../support/browser.ts';
import { codeBlocks, documentedSettings } from '../support/documented-commands.ts';
import { Operator } from '../support/operator.ts';
import { requireTools } from '../support/requirements.ts';
import { startCluster } from '../support/start-cluster.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';
import { openEgressProxy, proxiedUrl, withEnvironment } from './egress-proxy.ts';

const guide = 'docs/operate/console.md';
const token = 'a-long-random-admin-token';
/** Browsers resolve every name under localhost. */
const host = 'tools.localhost';

function startNginx(operator: Operator, port: number, locations: string): BackgroundProcess {
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  const tls = `listen 127.0.0.1:${port} ssl; ssl_certificate tls.pem; ssl_certificate_key tls.pem;`;
  const http = `access_log off; ${paths.join(' ')} server { ${tls} ${locations} }`;
  writeFileSync(operator.path('tls.pem'), `${testNode.key}\n${testNode.cert}`);
  writeFileSync(operator.path('nginx.conf'), `daemon off; master_process off; pid pid; events {} http { ${http} }`);
  const args = ['-e', 'stderr', '-p', operator.directory, '-c', 'nginx.conf'];
  return new BackgroundProcess({ program: toolPath('nginx'), args });
}

test('the console produces and shows live records behind nginx', requireTools('nginx', 'chromium'), async () => {
  const [port = 0, adminPort = 0] = await freePorts(2);
  const admin = `http://127.0.0.1:${adminPort}`;
  const settings = { 'admin.listeners': admin, 'admin.token': token, 'admin.allowed.hosts': host };
  await using cluster = await startCluster({ brokers: 1, settings });
  using operator = new Operator(cluster.bootstrap);
  await operator.run('tidelog topics create orders');
  const documented = codeBlocks(guide, 'Reverse proxy', 'nginx')[0].replace('http://127.0.0.1:8090', admin);
  // Debian's proxy_params and nginx's default send other Host headers than the guide's block.
  const variables = ['http_host', 'host', 'proxy_host'];
  const locations = variables.map((name) => documented.replace('http_host', name).replace('kafka', name));
  using _nginx = startNginx(operator, port, locations.join(''));
  await using browser = await launchChromium();
  for (const name of variables) {
    const curl = `curl -sk https://127.0.0.1:${port}/${name}/api/topics -H 'authorization: Bearer ${token}'`;
    await operator.waitFor(curl, 'orders');
    expect(await operator.run(`${curl} -H 'origin: https://${host}:3000'`)).toContain('OTHER_ORIGIN');

    await using page = await browser.newPage({ ignoreHTTPSErrors: true });
    page.setDefaultTimeout(waitTimeoutMs);
    await page.goto(`https://${host}:${port}/${name}/`);
    await page.locator('input[type=password]').fill(token);
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'Topics' }).first().click();
    await page.getByRole('link', { name: 'orders' }).first().click();
    await Promise.all([page.waitForResponse(/\/live/), page.getByText('Live', { exact: true }).click()]);
    await operator.run(`tidelog produce orders pizza-${name}`);
    await page.getByText(`pizza-${name}`).first().waitFor();
    await page.getByRole('button', { name: 'Produce record' }).click();
    await page.getByLabel('Value', { exact: true }).fill('pasta');
    await page.getByRole('button', { name: 'Produce', exact: true }).click();
    await page.getByText('at offset').waitFor();
  }
});

test('the console and the CLI reach an external registry through a proxy, with a private CA', async () => {
  const [registryPort = 0, adminPort = 0] = await freePorts(2);
  const registry = { 'schema.registry.listeners': `http://127.0.0.1:${registryPort}` };
  await using other = await startCluster({ brokers: 1, settings: registry });
  using operator = new Operator(other.bootstrap);
  const variables = await openEgressProxy(operator, registryPort);
  const settings = {
    ...documentedSettings(guide, 'Avro, Protobuf and JSON Schema', { 'https://registry.example.com:8081': proxiedUrl }),
    'admin.listeners': `http://127.0.0.1:${adminPort}`,
  };
  await using cluster = await startCluster({ brokers: 1, settings, runtime: withEnvironment(variables) });
  const tidelog = `env ${variables.join(' ')} tidelog`;
  const flags = `--bootstrap-server ${cluster.bootstrap} --schema-registry ${proxiedUrl}`;
  await expect(operator.run(`tidelog schemas list ${flags}`)).rejects.toThrow('ECONNREFUSED');
  await operator.run(`
    echo '{"type":"record","name":"Order","fields":[{"name":"topping","type":"string"}]}' > order.avsc
    ${tidelog} schemas register orders-value order.avsc ${flags}
    ${tidelog} produce orders '{"topping":"olives"}' --value-schema ${flags}`);
  expect(await operator.run(`curl -s 127.0.0.1:${adminPort}/api/topics/orders/records`)).toContain('topping');
});
