/**
 * Uses the web console as under the stress of an incident: double-clicks every button that changes something,
 * interrupts the bulk actions, and repairs records, jobs and offsets.
 */
import { Chunks } from '@tidelog/base';
import { Kafka, routeTo, UnrecoverableError } from '@tidelog/client';
import { buildBatch, Produce } from '@tidelog/protocol';
import { type TestCluster } from '@tidelog/testing';
import type { Browser, Locator, Page, Route } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { buildConsole } from '../../../../scripts/console.ts';
import { launchChromium, violationsOf } from '../support/browser.ts';
import { builtPage, patiently, startConsole } from '../support/console.ts';
import { requireTools } from '../support/requirements.ts';

const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  // This allows a hanging transaction.
  'transaction.partition.verification.enable': 'false',
};
const saslSettings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config':
    'PlainLoginModule required username="node" password="node-pw" user_node="node-pw" user_alice="alice-pw";',
};
/** Three batches of a bulk action. */
const total = 450;

let cluster: TestCluster;
let kafka: Kafka;
let browser: Browser;
let address: string;
let page: Page;
/** The requests of the page that can change something. */
const changes: string[] = [];
const pageErrors: string[] = [];

const range = (length: number): number[] => Array.from({ length }, (_, n) => n);
const dialog = (): Locator => page.getByRole('dialog');
const button = (name: string | RegExp, scope: Page | Locator = page): Locator =>
  scope.getByRole('button', { name, exact: true });

async function read(topic: string) {
  await using consumer = kafka.consumer({ topics: [topic], stopAtEnd: true });
  return await Array.fromAsync(consumer);
}

async function open(path: string): Promise<void> {
  await page.goto('about:blank');
  await page.goto(`${address}/#/${path}`);
}

async function fill(fields: Readonly<Record<string, string>>, scope: Page | Locator = page): Promise<void> {
  for (const [label, text] of Object.entries(fields)) await scope.getByLabel(label).first().fill(text);
}

async function secondClick(): Promise<void> {
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
}

/** Clicks twice at one point. The second click comes after `between`, so it hits what the page shows by then. */
async function doubleClick(target: Locator, between: () => Promise<unknown>): Promise<void> {
  await target.click();
  await between();
  await secondClick();
  // A key ends the double click, so that the next step can click the same point.
  await page.keyboard.press('Shift');
}

/**
 * Double-clicks a button, with a second click both before and after the response. Expects exactly one change, which
 * succeeds.
 */
async function submit(target: Locator): Promise<void> {
  changes.length = 0;
  const response = page.waitForResponse((one) => changes.includes(one.url()) && one.request().method() !== 'GET');
  const roundTrip = () => page.evaluate("fetch('api/session').then(() => new Promise(requestAnimationFrame))");
  // A button can need a response to become enabled, so wait for that before withholding requests.
  await expect.poll(() => target.isEnabled(), patiently).toBe(true);
  const clicked = Promise.withResolvers<void>();
  await page.route('**/api/**', (route) => clicked.promise.then(() => route.fallback()));
  await doubleClick(target, async () => {
    await secondClick();
    clicked.resolve();
    await response.then(roundTrip);
  });
  await roundTrip();
  expect(changes).toHaveLength(1);
  expect((await response).status()).toBeLessThan(300);
}

const openDialog = (name: string | RegExp): Promise<void> =>
  doubleClick(button(name).first(), () => dialog().waitFor());
const mainButton = (): Locator => dialog().last().locator('button.primary, button.solid');

async function submitDialog(name: string | RegExp, fields: Readonly<Record<string, string>> = {}): Promise<void> {
  await openDialog(name);
  await fill(fields, dialog());
  await submit(mainButton());
  await dialog().waitFor({ state: 'hidden' });
}

/** Fills a queue with dead jobs. The even ones have the error `bounced`. */
async function createDeadJobs(name: string, count: number) {
  const queue = kafka.queue(name);
  await queue.addBulk(range(count).map((n) => ({ id: `job-${n}`, value: { n } })));
  const fail = ({ id }: { id: string }) =>
    Promise.reject(new UnrecoverableError(/[02468]$/.test(id) ? 'bounced' : 'timeout'));
  await using _ = queue.work(fail, { concurrency: 50, onFailed: () => undefined });
  await expect.poll(async () => (await queue.describe())?.dead, patiently).toBe(count);
  return queue;
}

/** Each prepares a bulk action with `total` items, and returns a function that counts the changed ones. */
const bulkActions = {
  async replay(name: string) {
    await kafka.admin.createTopics({ [`${name}.failed`]: {}, [`${name}.replay`]: {} });
    await kafka.producer().send(
      `${name}.failed`,
      range(total).map((n) => ({ value: n % 2 === 0 ? 'bounced' : 'timeout' })),
    );
    const done = async () => (await read(`${name}.replay`)).length;
    return { path: `topics/${name}.failed`, verb: 'Replay', search: 'Contains', url: '**/replay', done };
  },
  async retry(name: string) {
    const queue = await createDeadJobs(name, total);
    const done = async () => (await queue.describe())?.waiting;
    return { path: `queues/${name}/dead`, verb: 'Retry', search: 'Data or error contains', url: '**/redrive', done };
  },
};

/** Withholds the requests to a URL. Returns a function that waits for the next one. */
async function withhold(url: string): Promise<() => Promise<Route>> {
  const routes: Route[] = [];
  await page.route(url, (route) => void routes.push(route));
  return () => vi.waitUntil(() => routes.shift(), patiently);
}

describe('repairs in the web console', requireTools('chromium'), () => {
  beforeAll(async () => {
    await buildConsole(builtPage);
    ({ cluster, address } = await startConsole({ schemaRegistry: true, settings }));
    kafka = new Kafka(cluster.bootstrap);
    browser = await launchChromium();
  });

  beforeEach(async () => {
    changes.length = 0;
    page = await browser.newPage({ viewport: { width: 1024, height: 800 } });
    page.setDefaultTimeout(patiently.timeout);
    page.on('pageerror', (error) => pageErrors.push(error.message));
    page.on('request', (request) => {
      const isPreview =
        /\/(search|preview|compatibility|export|replay\/(status|end))$/.test(request.url()) ||
        request.postData()?.includes('"dryRun":true');
      if (request.method() !== 'GET' && isPreview !== true) changes.push(request.url());
    });
  });

  afterEach(async () => {
    await page.close();
    expect(pageErrors.splice(0)).toEqual([]);
  });

  afterAll(async () => {
    await browser?.close();
    await kafka?.close();
    await cluster?.[Symbol.asyncDispose]();
  });

  describe.each(['replay', 'retry'] as const)('a bulk %s', (kind) => {
    test('continues after a double click, Escape, a click outside and Back, and warns before a reload', async () => {
      const { path, verb, url, done } = await bulkActions[kind](`${kind}-interrupted`);
      const nextBatch = await withhold(url);
      await open('events');
      await page.goto(`${address}/#/${path}`);
      await openDialog(`${verb} all`);
      await doubleClick(mainButton(), () => button('Stop').waitFor());
      await (await nextBatch()).continue();
      const second = await nextBatch();
      const interrupt = async (): Promise<void> => {
        await page.keyboard.press('Escape');
        await page.mouse.click(5, 400);
      };
      await interrupt();
      await page.goBack();
      await page.locator('h1', { hasText: 'Events' }).waitFor();
      const warning = page.waitForEvent('dialog');
      await page.evaluate('setTimeout(() => location.reload())');
      expect((await warning).type()).toBe('beforeunload');
      await (await warning).dismiss();
      await second.continue();
      await (await nextBatch()).continue();
      await dialog()
        .getByText(/450 of 450 \w+\. 0 remaining, 0 unconfirmed/)
        .waitFor();
      await interrupt();
      await button('Close', dialog()).click();
      await dialog().waitFor({ state: 'hidden' });
      expect(changes, 'one request for each batch').toHaveLength(3);
      expect(await done()).toBe(total);
    });

    test('counts the done, remaining and unconfirmed items after Stop and after an error', async () => {
      const { path, verb, url, done } = await bulkActions[kind](`${kind}-stopped`);
      const nextBatch = await withhold(url);
      const result = (text: RegExp) => dialog().getByText(text).waitFor();
      await open(path);
      await openDialog(`${verb} all`);
      await doubleClick(mainButton(), () => button('Stop').waitFor());
      const first = await nextBatch();
      await doubleClick(button('Stop'), () => button('Stop now').waitFor());
      await first.continue();
      await result(/^Stopped\. \w+ 200 of 450 \w+\. 250 remaining, 0 unconfirmed/);
      expect(await done()).toBe(200);

      await doubleClick(button('Continue'), nextBatch);
      await button('Stop').press('Enter');
      await button('Stop now').press('Enter');
      await result(/^Stopped\. \w+ 200 of 450 \w+\. 50 remaining, 200 unconfirmed/);
      expect(changes, 'one request for the start and one for Continue').toHaveLength(2);

      await button('Continue').press('Enter');
      await (await nextBatch()).continue();
      await (await nextBatch()).abort();
      await result(/^Stopped\. \w+ 400 of 450 \w+\. 0 remaining, 50 unconfirmed/);
      expect(await violationsOf(page)).toEqual([]);
      await button('Continue').press('Enter');
      await (await nextBatch()).continue();
      await result(/450 of 450/);
      expect(await done()).toBe(total);
    });

    test('uses a filter that was typed just before the click', async () => {
      const { path, verb, search, done } = await bulkActions[kind](`${kind}-filtered`);
      await open(path);
      await button(`${verb} all`).waitFor();
      // The input's timer never fires, so only the click can apply the filter.
      await page.evaluate('{ const set = setTimeout; setTimeout = (run, ms) => (ms === 300 ? 0 : set(run, ms)); }');
      await page.getByLabel(search).fill('bounced');
      await button(`${verb} all`).click();
      await dialog()
        .getByText(/^225 \w+ selected/)
        .waitFor();
      await dialog().getByText('--contains bounced').waitFor();
      await mainButton().click();
      await dialog().getByText('225 of 225').waitFor();
      expect(await done()).toBe(225);
    });
  });

  test('a replay of a topic takes an end, rejects the same topic and warns about a compacted target', async () => {
    await kafka.admin.createTopics({ plain: {}, table: { config: { 'cleanup.policy': 'compact' } } });
    await kafka.producer().send(
      'plain',
      range(5).map((n) => ({ key: `${n}`, value: 'x' })),
    );
    await open('topics/plain?from=offset&at=1');
    await fill({ 'End offset': '3' });
    await openDialog('Replay all');
    await fill({ 'Target topic': 'plain' });
    await dialog().getByText('Cannot replay the records of plain into the same topic').waitFor();
    expect(await mainButton().isDisabled()).toBe(true);
    await fill({ 'Target topic': 'table' });
    await dialog().getByText('Topic table is compacted').waitFor();
    await dialog().getByText('--from 1 --until 3').waitFor();
    await submit(button('Replay 2 records'));
    expect((await read('table')).map(({ key }) => String(key))).toEqual(['1', '2']);
  });

  test('a double click replays one dead letter once', async () => {
    await kafka.admin.createTopics({ 'single.failed': {}, 'single.replay': {} });
    await kafka.producer().send('single.failed', { value: 'x', headers: { 'dead-letter-error': 'bounced' } });
    await open('topics/single.failed');
    await button('Record 0@0').click();
    await openDialog('Replay');
    await submit(mainButton());
    await dialog().getByText('Replayed 1 of 1').waitFor();
    expect(await read('single.replay')).toHaveLength(1);
  });

  test("a double click changes a topic's records, partitions, settings and schema once", async () => {
    await open('topics');
    await button('New topic').click();
    await fill({ Name: 'clicked' }, dialog());
    await submit(button('Create'));
    await doubleClick(button('Produce record'), () => button('Produce').waitFor());
    await submit(button('Produce'));
    await button('Record 0@0').click();
    await openDialog('Resend');
    await submit(mainButton());
    expect(await read('clicked')).toHaveLength(2);

    await open('topics/clicked/partitions');
    await button('Add partitions').click();
    await submit(button('Add'));
    await open('topics/clicked/schemas');
    await button('New schema').click();
    await page.getByRole('textbox', { name: 'Schema' }).fill('"int"');
    await button('Check compatibility').click();
    await submit(button('Register'));

    await open('topics/clicked/settings');
    const retention = page.getByRole('textbox', { name: 'retention.ms' });
    await button(/^retention.ms/).click();
    await retention.fill('30d');
    await submit(button('Save'));
    await button(/^retention.ms/).click();
    await submit(button(/^Reset to/));
    await button(/^cleanup.policy/).click();
    await page.getByRole('textbox', { name: 'cleanup.policy' }).fill('compact,delete');
    await openDialog('Save');
    await submit(button('Save and delete records'));
    await submitDialog('Empty topic', { 'Type the name': 'clicked' });
    await open('topics/clicked/settings');
    await submitDialog('Delete topic', { 'Type the name': 'clicked' });
  });

  test('a double click registers a new version of a schema once', async () => {
    const register = async (schema: string): Promise<void> => {
      await page.getByRole('textbox', { name: 'Schema' }).fill(schema);
      await button('Check compatibility').click();
      await submit(button('Register'));
    };
    await open('schemas');
    await button('New schema').click();
    await fill({ Subject: 'versioned' }, page.locator('main form'));
    await register('"int"');
    await button('New version').click();
    await register('"long"');
  });

  test('a double click saves or resets a cluster-wide setting once', async () => {
    await open('brokers/1');
    await fill({ 'Search configuration': 'log.cleaner.backoff.ms' });
    await button(/^log.cleaner.backoff.ms/).click();
    await page.getByRole('textbox', { name: 'log.cleaner.backoff.ms' }).fill('20000');
    await submit(button('Save for all brokers'));
    await page.getByText('cluster default').waitFor();
    await button(/^log.cleaner.backoff.ms/).click();
    await submit(button(/^Reset to/));
  });

  test('a double click signs in and out once, and so does a repeated Enter on Sign out', async () => {
    const secured = await startConsole({ settings: saslSettings });
    await using _ = secured.cluster;
    await page.goto(secured.address);
    const signOut = button('Sign out User:alice');
    const pressTwice = [
      () => signOut.dblclick(),
      async () => {
        await signOut.press('Enter');
        await page.keyboard.press('Enter');
      },
    ];
    for (const press of pressTwice) {
      await fill({ 'User name': 'alice', Password: 'alice-pw' });
      await submit(button('Sign in'));
      await signOut.waitFor();
      // The response reloads the page, so it must wait for the second press.
      const pressed = Promise.withResolvers<void>();
      await page.route('**/api/session', (route) => pressed.promise.then(() => route.fallback()));
      const reloaded = page.waitForEvent('load');
      changes.length = 0;
      await press();
      pressed.resolve();
      await reloaded;
      await button('Sign in').waitFor();
      expect(changes).toHaveLength(1);
    }
  });

  test('Ctrl+Enter produces nothing while a record is in flight', async () => {
    await kafka.admin.createTopics({ keyed: {} });
    const nextRecord = await withhold('**/keyed/records');
    await open('topics/keyed');
    await button('Produce record').click();
    changes.length = 0;
    for (const _ of range(2)) await page.getByLabel('Value', { exact: true }).press('Control+Enter');
    await (await nextRecord()).continue();
    await page.getByText('at offset 0').waitFor();
    expect(changes).toHaveLength(1);
  });

  test("a double click resets or deletes one partition's offset once", async () => {
    await kafka.admin.createTopics({ orders: { partitions: 3 } });
    await kafka.producer().send(
      'orders',
      range(9).map((n) => ({ value: 'x', partition: n % 3 })),
    );
    await kafka.admin.alterConsumerGroupOffsets('billing', { orders: 'earliest' });
    await open('groups/billing');
    await button('Reset offsets').click();
    const form = page.locator('main form');
    await form.getByLabel('Topic').selectOption('orders');
    await form.getByLabel('Reset to').selectOption('shift');
    await fill({ Partition: '1', Records: '1' }, form);
    await form.getByText('--topic orders:1 --shift-by 1').waitFor();
    await button('Preview').click();
    await submit(button('Reset offsets of 1 partition'));
    await openDialog('Delete offsets');
    await dialog().getByLabel('Topic').selectOption('orders');
    await fill({ Partition: '2' }, dialog());
    expect(await violationsOf(page)).toEqual([]);
    await submit(mainButton());
    expect(await kafka.admin.committedOffsets('billing')).toEqual({ orders: { 0: 0, 1: 1 } });
    await submitDialog('Delete group', { 'Type the name': 'billing' });
  });

  test('a double click changes a queue, its jobs and its schedules once', async () => {
    await createDeadJobs('clicks', 3);
    await open('queues/clicks/dead');
    await submitDialog('Retry job job-0');
    await submitDialog('Remove job job-1');
    await submitDialog('Retention', { 'Jobs to keep': '100' });
    await submitDialog('Purge the dead jobs');
    await page.getByRole('link', { name: 'Waiting 1' }).click();
    await submitDialog('Reschedule job job-0');
    for (const name of ['New job', 'Pause', 'Resume', 'Limits']) await submitDialog(name);
    await page.getByRole('link', { name: 'Schedules 0' }).click();
    await submitDialog('New schedule', { 'Schedule ID': 'leap', Cron: '0 9 29 2 *' });
    await submitDialog('Remove schedule leap');
    await submitDialog('Delete queue', { 'Type the name': 'clicks' });
  });

  test('a double click confirms a retention that deletes jobs once', async () => {
    const queue = await createDeadJobs('retained', 3);
    await open('queues/retained/dead');
    await openDialog('Retention');
    await fill({ 'Jobs to keep': '1' }, dialog());
    await doubleClick(button('Save retention'), () => button('Save and delete jobs').waitFor());
    expect(changes).toEqual([]);
    await submit(button('Save and delete jobs'));
    await expect.poll(async () => (await queue.describe())?.dead, patiently).toBe(1);
  });

  test('a queue has charts and keeps a search across tabs, and a dead job can be corrected', async () => {
    const queue = kafka.queue<{ to: string; body: string }>('emails');
    // The list of jobs has only the start of this value.
    const value = { to: 'ada@', body: 'x'.repeat(3000) };
    await queue.add(value, { id: 'typo', name: 'welcome', priority: 2, headers: { tenant: 'acme' } });
    const worker = queue.work(() => Promise.reject(new UnrecoverableError('bounced')), { onFailed: () => undefined });
    await expect.poll(async () => (await queue.describe())?.dead, patiently).toBe(1);
    await worker.close();
    await open('queues/emails');
    for (const name of ['Throughput (jobs/min)', 'Failures (attempts/min)'])
      await page.getByRole('img', { name }).waitFor();
    await fill({ 'Data or error contains': 'ada' });
    await page.getByRole('link', { name: 'Dead 1' }).click();
    await button('Retry matches').waitFor();
    await page.locator('summary', { hasText: 'ada@' }).click();
    await button('hex').waitFor();
    expect(await violationsOf(page)).toEqual([]);
    await openDialog('Copy to new job');
    expect(await dialog().getByLabel('Value').inputValue()).toBe(JSON.stringify(value));
    await fill({ Value: '{"to":"ada@example.com"}', 'Custom ID': 'fixed' }, dialog());
    await submit(mainButton());
    const copy = await queue.get('fixed');
    expect(copy).toMatchObject({ value: { to: 'ada@example.com' }, name: 'welcome', priority: 2 });
    expect(copy?.headers.get('tenant')).toBe('acme');
  });

  test('a double click changes ACLs, users and quotas once', async () => {
    await open('security');
    await openDialog('New ACL');
    await fill({ Principal: 'User:bob', 'Resource name': 'orders' }, dialog());
    await dialog().getByRole('checkbox', { name: 'Read' }).check();
    await submit(mainButton());
    await submitDialog(/^Delete ACLs/);
    await open('security/users');
    await submitDialog('New user', { 'User name': 'bob', Password: 'first' });
    await submitDialog('Change password of bob', { Password: 'second' });
    await submitDialog('Delete user bob');
    await open('security/quotas');
    await submitDialog('New quota', { Produce: '1000000' });
    await submitDialog(/^Edit the quotas/, { Produce: '2000000' });
    await submitDialog(/^Delete the quotas/);
  });

  test('a double click aborts a transaction once', async () => {
    await kafka.admin.createTopics({ blocked: {} });
    const aborted = Promise.withResolvers<void>();
    const transaction = kafka
      .producer({ transactionalId: 'stuck', transactionTimeoutMs: 600_000 })
      .transaction(async (one) => {
        await one.send('blocked', { value: 'x' });
        await aborted.promise;
      });
    await open('transactions');
    await submitDialog('Abort transaction stuck');
    aborted.resolve();
    await expect(transaction).rejects.toThrow(/fenced|epoch/i);
  });

  test('a double click aborts a hanging transaction once', async () => {
    await kafka.admin.createTopics({ hung: {} });
    const records = [{ key: null, value: Buffer.from('lost'), timestamp: Date.now() }];
    const batch = buildBatch({ producerId: 4711, producerEpoch: 3, baseSequence: 0, isTransactional: true, records });
    const topicData = [{ name: 'hung', partitionData: [{ index: 0, records: Chunks.of(batch) }] }];
    const request = { transactionalId: 'gone', acks: -1, timeoutMs: patiently.timeout, topicData };
    await kafka.cluster.request(routeTo.leader('hung', 0), Produce, request, { maxVersion: 11 });
    await open('transactions');
    await submitDialog('Abort the hanging transaction in hung-0');
  });

  test("a double click changes the brokers, the balancer's requests and the reassignments once", async () => {
    const other = await startConsole({ brokers: 2, settings: { 'balancer.mode': 'paused' } });
    await using servers = other.cluster;
    await using client = new Kafka(servers.bootstrap);
    await client.admin.alterConfig({ broker: 2 }, { 'cordoned.log.dirs': '*' });
    // The throttle keeps the reassignment of these records in progress.
    await client.admin.createTopics({
      moved: { assignment: [[1]], config: { 'leader.replication.throttled.replicas': '*' } },
    });
    await client.admin.alterConfig({ broker: 1 }, { 'leader.replication.throttled.rate': 1 });
    await client.producer({ compression: 'none' }).send(
      'moved',
      range(10).map(() => ({ value: 'x'.repeat(500_000) })),
    );
    await page.goto(`${other.address}/#/brokers`);
    await submitDialog('Uncordon broker 2');
    await page.goto(`${other.address}/#/brokers/reassignments`);
    await submitDialog('Rebalance brokers');
    await submitDialog("Cancel the balancer's requests");
    await submitDialog('Reassign partition', { Topic: 'moved', 'Target replicas': '2' });
    await submitDialog('Cancel the reassignment of moved-0');
  });
});
