/**
 * Tests the web console in a real browser by creating a topic, a record and a consumer group, as a new user would. Also
 * checks every page for accessibility with axe-core, and checks that record content is never interpreted as HTML.
 */
import { generateKeyPairSync, sign } from 'node:crypto';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { testNode } from '@tidelog/base';
import { Kafka, UnrecoverableError } from '@tidelog/client';
import { createCluster, freePorts, type TestCluster } from '@tidelog/testing';
import type { Browser, Page, Route } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { buildConsole } from '../../../../scripts/console.ts';
import { launchChromium, violationsOf } from '../support/browser.ts';
import { requireTools } from '../support/requirements.ts';
import { scaled } from '../support/scale.ts';

const builtPage = resolve(import.meta.dirname, '../../../../packages/console/dist/page');

const saslSettings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config':
    'PlainLoginModule required username="node" password="node-pw" user_node="node-pw" user_alice="pässword";',
  'admin.token': 'operator-token',
};

describe('web console', requireTools('chromium'), () => {
  let cluster: TestCluster;
  let browser: Browser;
  let page: Page;
  let address: string;
  const pageErrors: string[] = [];

  beforeAll(async () => {
    await buildConsole(builtPage);
    const [port = 0] = await freePorts(1);
    address = `http://localhost:${port}/`;
    cluster = await createCluster({ schemaRegistry: true, settings: { 'admin.listeners': address.slice(0, -1) } });
    browser = await launchChromium();
    page = await browser.newPage({ viewport: { width: 360, height: 740 } });
    // This timeout only catches hangs, so it allows for a heavily loaded machine.
    page.setDefaultTimeout(300_000);
    page.on('console', (message) => {
      // Ignore HTTP errors, which a busy broker may return. The page displays them and retries.
      const isHttpError = message.text().startsWith('Failed to load resource');
      if (message.type() === 'error' && !isHttpError) pageErrors.push(message.text());
    });
    page.on('pageerror', (error) => pageErrors.push(error.message));
    page.on('dialog', (dialog) => pageErrors.push(`a script in a record was executed: ${dialog.message()}`));
  });

  afterAll(async () => {
    await browser?.close();
    await cluster?.[Symbol.asyncDispose]();
  });

  test('the first load is smaller than 200 KB', () => {
    const loaded = new Set(['index.html']);
    for (const name of loaded) {
      // The page's own references, and the static imports of a script.
      const references = readFileSync(join(builtPage, name), 'utf8').matchAll(
        /(?:src=|href=|from|import)"(?:\.\/)?([\w-]+\.(?:js|css|svg))"/g,
      );
      for (const [, reference = ''] of references) loaded.add(reference);
    }
    const size = [...loaded].reduce((sum, name) => sum + gzipSync(readFileSync(join(builtPage, name))).length, 0);
    expect([...loaded].filter((name) => name.startsWith('chunk-')).length).toBeGreaterThan(2);
    expect(size).toBeLessThan(200_000);
  });

  test('creates a topic, produces a record and displays it escaped, on a small screen', async () => {
    // The admin listener opens shortly after the broker is ready.
    const isUp = (): Promise<boolean> =>
      fetch(address).then(
        ({ ok }) => ok,
        () => false,
      );
    await expect.poll(isUp, { timeout: 60_000 }).toBe(true);
    await page.goto(address);
    await page.getByText('Ready for the first topic').waitFor();
    await page.getByRole('link', { name: 'Topics' }).click();
    await page.getByRole('button', { name: 'New topic' }).click();
    await page.getByRole('dialog').getByLabel('Name').fill('orders');
    // On this screen, the next button appears at the same point, where a second click would count as a double click.
    await page.getByRole('button', { name: 'Create', exact: true }).press('Enter');
    await page.getByRole('button', { name: 'Produce record' }).click();
    await page.getByLabel('Value', { exact: true }).fill('{"item": "<img src=x onerror=alert(1)>"}');
    await page.getByRole('button', { name: 'Produce', exact: true }).click();
    await page.getByText('at offset 0').waitFor();
    await page.getByRole('button', { name: 'Record 0@0' }).click();
    await page.getByText('item: "<img src=x onerror=alert(1)>"').waitFor();
    expect(await page.locator('main img').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    expect(pageErrors).toEqual([]);
  });

  test('the live view shows new records and resumes after a broker restart', async () => {
    await using kafka = new Kafka(cluster.bootstrap);
    const producer = kafka.producer();
    await page.getByRole('switch', { name: 'Live' }).check();
    await page.getByText('Live: new records').waitFor();
    await producer.send('orders', { value: 'seen at once' });
    await page.getByText('seen at once').waitFor();
    await cluster.stop(1);
    await page.getByText('Interrupted').waitFor();
    await cluster.restart(1);
    await producer.send('orders', { value: 'seen afterwards' });
    await page.getByText('seen afterwards').waitFor();
    expect(await page.getByText('seen at once').count()).toBe(1);
    expect(pageErrors).toEqual([]);
  });

  test('supports searching, editing a config and deleting a topic with the keyboard', async () => {
    await page.setViewportSize({ width: 1440, height: 900 });
    await page.goto(`${address}#/`);
    const press = async (...keys: readonly string[]): Promise<void> => {
      for (const key of keys) await page.keyboard.press(key);
    };
    await page.getByText('1 partition is in sync').waitFor();
    await press('/');
    await page.locator('.window input:focus').waitFor();
    await page.keyboard.type('orde');
    await page.getByRole('option', { name: 'orders' }).waitFor();
    await press('Enter');
    await page.getByRole('link', { name: 'Configuration' }).focus();
    await press('Enter');
    await page.getByRole('button', { name: /^retention.ms/ }).focus();
    await press('Enter');
    await page.getByRole('textbox', { name: 'retention.ms' }).fill('30d');
    await press('Enter');
    await page.getByText('1 overridden').waitFor();
    await page.getByRole('button', { name: 'Delete topic' }).focus();
    await press('Enter');
    await page.locator('.window input:focus').waitFor();
    await page.keyboard.type('orders');
    await press('Enter');
    await page.getByText('No topics yet').waitFor();
    expect(pageErrors).toEqual([]);
  });

  test('no page has axe-core accessibility violations', async () => {
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.admin.createTopics({ menu: { partitions: 2 } });
    await kafka.producer().send('menu', { key: 'k', value: '{"a": [1]}', headers: { trace: '1' } });
    await kafka.admin.alterConsumerGroupOffsets('billing', { menu: 'earliest' });
    const paths = ['', 'topics', 'topics/menu', 'topics/menu/partitions', 'topics/menu/groups'];
    const others = ['topics/menu/settings', 'groups', 'groups/billing', 'brokers', 'brokers/1', 'events'];
    const onDemand = ['queues', 'schemas', 'transactions', 'brokers/reassignments', 'security/quotas'];
    for (const colorScheme of scaled(['light'] as const, ['light', 'dark'] as const)) {
      await page.emulateMedia({ colorScheme });
      for (const path of [...paths, ...others, ...onDemand]) {
        await page.goto(`${address}#/${path}`);
        await page.locator('main h1').first().waitFor();
        const loading = page.locator('[aria-label=Loading]');
        await expect.poll(() => loading.count(), { timeout: 300_000 }).toBe(0);
        expect([path, colorScheme, await violationsOf(page)]).toEqual([path, colorScheme, []]);
      }
    }
    expect(pageErrors).toEqual([]);
  });

  test('finds and retries a dead job, adds a job and a schedule, and deletes the queue', async () => {
    await using kafka = new Kafka(cluster.bootstrap);
    const queue = kafka.queue<number>('emails');
    await queue.addBulk(
      [...Array(51).keys()].map((value) => ({ value, id: `job/${value}?`, headers: { tenant: 'acme' } })),
    );
    const worker = queue.work(() => Promise.reject(new UnrecoverableError('bounced')), { onFailed: () => undefined });
    await cluster.waitForGroup('emails');
    await worker.close();
    const submit = async (name: string, fields: Record<string, string> = {}): Promise<void> => {
      await page.getByRole('button', { name, exact: true }).press('Enter');
      const dialog = page.getByRole('dialog');
      for (const [label, text] of Object.entries(fields)) await dialog.getByLabel(label).first().fill(text);
      await dialog.locator('button.primary:enabled, button.solid:enabled').press('Enter');
      await dialog.waitFor({ state: 'hidden' });
    };
    await page.goto(address);
    await page
      .locator('p', { hasText: /Dead jobs:.*51/ })
      .getByRole('link', { name: 'emails' })
      .click();
    await page.getByRole('link', { name: 'Next page' }).click();
    await page.getByRole('link', { name: 'job/0?' }).waitFor();
    await page.getByLabel('Find a job by ID').fill('job/7?');
    await page.getByText('tenant: acme').waitFor();
    await page.getByText('UnrecoverableError: bounced').waitFor();
    expect(await violationsOf(page)).toEqual([]);
    await submit('Retry job job/7?');
    await submit('Reschedule job job/7?', { 'Due time': '2100-01-01T09:00' });
    await submit('New job', { Value: '99', 'Custom ID': 'manual' });
    await submit('Pause');
    await submit('Limits', { 'Active jobs': '2' });
    await page.getByRole('link', { name: 'Schedules' }).click();
    await submit('New schedule', { 'Schedule ID': 'leap', Cron: '0 9 29 2 *', 'Time zone': 'Asia/Tokyo' });
    await page.getByText('0 9 29 2 * (Asia/Tokyo)').waitFor();
    await page.getByRole('link', { name: 'Schedules 1' }).waitFor();
    expect(await queue.get('manual')).toMatchObject({ value: 99 });
    expect(await queue.describe()).toMatchObject({ dead: 50, delayed: 1, isPaused: true, limits: { concurrency: 2 } });
    await page.getByRole('link', { name: 'Completed' }).click();
    await submit('Retention', { 'Jobs to keep': '5' });
    await page.getByText('keeps the last 5 completed jobs').waitFor();
    await queue.resume();
    const sent = Promise.withResolvers<string>();
    const sender = queue.work(({ setProgress }) => (setProgress({ step: 1 }), sent.promise));
    await page.goto(`${address}#/queues/emails/active`);
    await page.getByText('Progress {"step":1}').waitFor();
    sent.resolve('sent');
    await page.getByRole('link', { name: 'Completed' }).click();
    await page.getByText('Returned "sent"').waitFor();
    await sender.close();
    await submit('Delete queue', { 'Type the name': 'emails' });
    await page.getByText('No job queues yet').waitFor();
    expect(pageErrors).toEqual([]);
  });

  test('shows that it is loading while its script, the session or the data is pending', async () => {
    for (const pending of ['**/main-*.js', '**/api/session', '**/api/cluster']) {
      const held = Promise.withResolvers<Route>();
      await page.route(pending, held.resolve, { times: 1 });
      await page.goto(address, { waitUntil: 'commit' });
      const route = await held.promise;
      await page.getByText('Loading…').waitFor();
      await route.continue();
      await page.getByRole('link', { name: 'Broker 1', exact: true }).first().waitFor();
      expect(await page.getByText('Loading…').count()).toBe(0);
    }
  });

  test('pages through records, filters them, and downloads and resends one', async () => {
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.producer().send(
      'numbers',
      Array.from({ length: 60 }, (_, n) => ({ value: `{"n":${n}}` })),
    );
    await page.goto(`${address}#/topics/numbers`);
    await page.getByRole('button', { name: 'Next' }).click();
    await page.getByRole('button', { name: 'Record 0@0' }).waitFor();
    await page.getByLabel('Filter').fill('value.n = 42');
    await page.getByText('1 match on this page. Searched to the end').waitFor();
    await page.getByText(`tidelog consume numbers --filter 'value.n = 42' --exit`).waitFor();
    await page.getByRole('button', { name: 'Record 0@42' }).click();
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Download value' }).click();
    expect(readFileSync(await (await download).path(), 'utf8')).toBe('{"n":42}');
    await page.getByRole('button', { name: 'Resend' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Resend' }).click();
    await page.getByRole('link', { name: 'record 0@60' }).waitFor();
    await page.keyboard.press('Escape');
    expect(pageErrors).toEqual([]);
  });

  test('follows a decoded record to its schema, and compares two versions', async () => {
    const total = '{"name":"total","type":"long","default":9223372036854775807}';
    let id = 0;
    for (const fields of ['{"name":"note","type":"string"}', total]) {
      const body = JSON.stringify({ schema: `{"type":"record","name":"Bill","fields":[${fields}]}` });
      const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
      const response = await fetch(`${cluster.schemaRegistryUrl}/subjects/bills-value/versions`, init);
      ({ id } = (await response.json()) as { id: number });
    }
    await using kafka = new Kafka(cluster.bootstrap);
    await kafka.producer().send('bills', { value: Buffer.from([0, 0, 0, 0, id, 10]) });
    await page.goto(`${address}#/topics/bills/schemas`);
    await page.getByRole('link', { name: 'bills-value' }).waitFor();
    await page.getByRole('link', { name: 'Records' }).press('Enter');
    await page.getByRole('button', { name: 'Record 0@0' }).click();
    await page.getByRole('link', { name: `Schema ${id}` }).press('Enter');
    await page.getByRole('link', { name: 'bills-value' }).waitFor();
    expect(await violationsOf(page)).toEqual([]);
    await page.getByRole('link', { name: 'bills-value' }).press('Enter');
    await page.getByText('"default": 9223372036854775807').waitFor();
    await page.getByLabel('Compare with version').selectOption('1');
    await page.locator('del', { hasText: '"name": "note"' }).waitFor();
    await page.locator('ins', { hasText: '"name": "total"' }).waitFor();
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme });
      expect(await violationsOf(page)).toEqual([]);
    }
    expect(pageErrors).toEqual([]);
  });

  test('a user signs in with an OAuth token over HTTPS', async () => {
    const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    using directory = mkdtempDisposableSync(join(tmpdir(), 'tidelog-jwks-'));
    const keys = join(directory.path, 'keys.json');
    writeFileSync(keys, JSON.stringify({ keys: [{ ...publicKey.export({ format: 'jwk' }), kid: 'k', alg: 'ES256' }] }));
    const tokenFor = (aud: string): string => {
      const claims = { sub: 'carol', aud, iss: 'https://issuer.example', exp: Math.floor(Date.now() / 1000) + 3600 };
      const signed = [{ alg: 'ES256', kid: 'k' }, claims]
        .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
        .join('.');
      const signature = sign('sha256', Buffer.from(signed), { key: privateKey, dsaEncoding: 'ieee-p1363' });
      return `${signed}.${signature.toString('base64url')}`;
    };
    const [port = 0] = await freePorts(1);
    const secured = `https://localhost:${port}`;
    await using _ = await createCluster({
      settings: {
        ...saslSettings,
        'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
        'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keys).href,
        'sasl.oauthbearer.expected.audience': 'kafka',
        'sasl.oauthbearer.expected.issuer': 'https://issuer.example',
        'ssl.keystore.type': 'PEM',
        'ssl.keystore.key': testNode.key,
        'ssl.keystore.certificate.chain': testNode.cert,
        'admin.listeners': secured,
      },
    });
    // Chromium does not know the CA of the tests.
    await using tab = await browser.newPage({ ignoreHTTPSErrors: true });
    await vi.waitFor(() => tab.goto(`${secured}/#/topics`), { timeout: 60_000 });
    await tab.getByRole('button', { name: 'Use a token' }).click();
    const results = {
      'tok\u2026': 'only ASCII characters',
      [tokenFor('other')]: 'The credentials are invalid',
      [tokenFor('kafka')]: 'User:carol',
    };
    for (const [token, text] of Object.entries(results)) {
      await tab.getByLabel('Token').fill(token);
      await tab.keyboard.press('Enter');
      await tab.getByText(text).waitFor();
    }
    await tab.getByRole('button', { name: 'New topic' }).click();
    await tab.getByRole('dialog').getByLabel('Name').fill('secured');
    await tab.keyboard.press('Enter');
    await tab.getByText('No records yet').waitFor();
  });

  test('users sign in with a password or a token link, and see only their own session', async () => {
    const [port = 0] = await freePorts(1);
    const secured = `http://localhost:${port}`;
    await using _ = await createCluster({ settings: { ...saslSettings, 'admin.listeners': secured } });
    const status = (): Promise<number> =>
      fetch(secured).then(
        (response) => response.status,
        () => 0,
      );
    await expect.poll(status, { timeout: 60_000 }).toBe(200);
    await page.goto(`${secured}/#/topics`);
    await page.getByLabel('User name').fill('alice');
    await page.getByLabel('Password').fill('wrong');
    await page.keyboard.press('Enter');
    await page.getByText('The credentials are invalid').waitFor();
    expect(await violationsOf(page)).toEqual([]);
    await page.getByLabel('Password').fill('pässword');
    await page.keyboard.press('Enter');
    await page.getByText('No topics yet').waitFor();
    await page.getByRole('button', { name: 'Sign out User:alice' }).click();
    await page.getByRole('button', { name: 'Use a token' }).waitFor();
    await page.goto(`${secured}/#token=operator-token`);
    await page.getByRole('button', { name: 'Sign out User:admin' }).waitFor();
    expect(page.url()).toBe(`${secured}/#/`);
    expect(pageErrors).toEqual([]);
  });
});
