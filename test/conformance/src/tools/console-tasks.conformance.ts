/**
 * Performs a team's weekly tasks in the web console, in a real browser and against a cluster with ACLs. Alice has the
 * permissions that each test grants her. Eve may only look.
 */
import { resolve } from 'node:path';
import { Kafka, UnrecoverableError, type Acl } from '@tidelog/client';
import { createCluster, freePorts, type TestCluster } from '@tidelog/testing';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { buildConsole } from '../../../../scripts/console.ts';
import { launchChromium, violationsOf } from '../support/browser.ts';
import { requireTools } from '../support/requirements.ts';

const builtPage = resolve(import.meta.dirname, '../../../../packages/console/dist/page');
const dayMs = 86_400_000;
/** This timeout only catches hangs, so it allows for a heavily loaded machine. */
const patiently = { timeout: 120_000 };

const settings = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config':
    'PlainLoginModule required username="node" password="pw" user_node="pw" user_alice="pw" user_eve="pw";',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node;User:ANONYMOUS',
  'health.stall.ms': '1000',
  // Keep the records that a test has made eligible for deletion.
  'log.retention.check.interval.ms': String(dayMs),
};

describe('weekly tasks in the web console', requireTools('chromium'), () => {
  let cluster: TestCluster;
  let kafka: Kafka;
  let browser: Browser;
  let address: string;
  let alice: Page;
  let eve: Page;
  const pageErrors: string[] = [];

  async function signIn(user: string): Promise<Page> {
    const page = await browser.newPage({ viewport: { width: 360, height: 740 } });
    page.setDefaultTimeout(patiently.timeout);
    page.on('pageerror', (error) => pageErrors.push(error.message));
    await page.goto(address);
    await page.getByLabel('User name').fill(user);
    await page.getByLabel('Password').fill('pw');
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'Topics' }).first().waitFor();
    return page;
  }

  /** Grants operations on a topic, or on the cluster, and waits until the broker applies them. */
  async function allow(user: string, topic: string | undefined, ...operations: Acl['operation'][]) {
    const resource = { resourceType: topic ? 'TOPIC' : 'CLUSTER', resourceName: topic ?? 'kafka-cluster' } as const;
    const entry = { ...resource, principal: `User:${user}`, permission: 'ALLOW', patternType: 'LITERAL' } as const;
    await kafka.admin.createAcls(operations.map((operation) => ({ ...entry, host: '*', operation })));
    const granted = async () => (await kafka.admin.describeAcls(entry)).map(({ operation }) => operation);
    await vi.waitFor(async () => expect(await granted()).toEqual(expect.arrayContaining(operations)), patiently);
  }

  /** Opens a view with a fresh page state. */
  async function open(page: Page, path: string): Promise<void> {
    await page.goto('about:blank');
    await page.goto(`${address}/#/${path}`);
  }

  const button = (scope: Page | Locator, name: string | RegExp): Locator =>
    scope.getByRole('button', { name, exact: true });

  /** Checks that the current state is accessible and fits a phone. */
  async function checkLayout(page: Page): Promise<void> {
    expect(await violationsOf(page)).toEqual([]);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
  }

  beforeAll(async () => {
    await buildConsole(builtPage);
    const [port = 0] = await freePorts(1);
    address = `http://localhost:${port}`;
    cluster = await createCluster({ schemaRegistry: true, settings: { ...settings, 'admin.listeners': address } });
    kafka = new Kafka({ brokers: cluster.bootstrap, sasl: { mechanism: 'PLAIN', username: 'node', password: 'pw' } });
    await allow('eve', '*', 'READ', 'DESCRIBE_CONFIGS');
    const isUp = (): Promise<boolean> =>
      fetch(address).then(
        ({ ok }) => ok,
        () => false,
      );
    await vi.waitUntil(isUp, patiently);
    browser = await launchChromium();
    alice = await signIn('alice');
    eve = await signIn('eve');
  });

  afterEach(() => expect(pageErrors.splice(0)).toEqual([]));

  afterAll(async () => {
    await browser?.close();
    await kafka?.close();
    await cluster?.[Symbol.asyncDispose]();
  });

  test('the overview does not present hidden topics or a hidden cluster as an error or as empty', async () => {
    await open(alice, '');
    await alice.getByText('You may not see the health of the cluster').waitFor();
    expect(await alice.getByRole('alert').count()).toBe(0);
    await checkLayout(alice);
    await allow('a:b', undefined, 'DESCRIBE');
    await kafka.admin.alterUserScramCredentials({ 'a:b': { password: 'pw' } });
    const page = await signIn('a:b');
    await page.getByText('Your ACLs can hide other topics').waitFor();
    await page.close();
  });

  test('a user who may only describe a queue, a group or a subject sees them without their data', async () => {
    await kafka.queue('private').schedule('nightly', { secret: 1 }, { everyMs: 5_400_000 });
    await kafka.admin.alterConsumerGroupOffsets('watched', { private: 'earliest' });
    await kafka.admin.createAcls([
      { principal: 'User:alice', operation: 'DESCRIBE', resourceType: 'GROUP', resourceName: 'watched' },
    ]);
    await allow('alice', 'private', 'DESCRIBE');
    await open(alice, 'queues/private/schedules');
    await alice.getByText('Every 1 hour 30 minutes').waitFor();
    expect(await alice.locator('main').innerText()).not.toMatch(/secret|Edit/);
    await checkLayout(alice);
    await open(alice, 'queues/private');
    await alice.getByText('--operation READ --topic private').waitFor();
    await open(alice, 'groups/watched');
    await button(alice, 'Reset offsets').click();
    await button(alice, 'Preview').click();
    await alice.getByText('--operation READ --group watched').waitFor();
    await open(alice, 'schemas/hidden-value');
    await alice.getByText('--operation DESCRIBE --topic hidden').waitFor();
    await open(eve, 'queues/private/schedules');
    await eve.getByText('{"secret":1}').waitFor();
  });

  test('a retention accepts units, and needs a confirmation if it can delete records', async () => {
    await kafka.admin.createTopics({ history: { config: { 'retention.ms': -1 } } });
    const records = [10, 5, 1].map((days) => ({ value: 'x', timestamp: Date.now() - days * dayMs }));
    await kafka.producer().send('history', records);
    await allow('alice', 'history', 'DESCRIBE', 'ALTER_CONFIGS');
    const retention = async () => (await kafka.admin.describeConfig({ topic: 'history' }))['retention.ms']?.value;
    const type = async (page: Page, text: string): Promise<void> => {
      await open(page, 'topics/history/settings');
      await button(page, /^retention.ms/).click();
      await page.getByRole('textbox', { name: 'retention.ms' }).fill(text);
    };
    await type(eve, '3');
    await eve.keyboard.press('Enter');
    await eve.getByText('User:eve is not authorized').waitFor();

    await type(alice, '3');
    await alice.getByText('3 milliseconds', { exact: true }).waitFor();
    await checkLayout(alice);
    await alice.keyboard.press('Enter');
    await alice.getByText('can delete about 3 of the 3 records of topic history').waitFor();
    await checkLayout(alice);
    await button(alice, 'Cancel').click();
    await button(alice, /^Reset to/).click();
    await alice.getByText('A retention of 7 days can delete about 1 of the 3 records').waitFor();
    await button(alice, 'Cancel').click();
    expect(await retention()).toBe('-1');

    await type(alice, '30d');
    await alice.keyboard.press('Enter');
    await expect.poll(retention, patiently).toBe(String(30 * dayMs));
    await type(alice, '3d');
    await alice.keyboard.press('Enter');
    await button(alice, 'Save and delete records').press('Enter');
    await expect.poll(retention, patiently).toBe(String(3 * dayMs));
  });

  test("a queue's retention needs a confirmation if it can delete jobs", async () => {
    const queue = kafka.queue('reports');
    await queue.setRetention('completed', {});
    for (const value of ['a', 'b', 'c']) await queue.add(value);
    await using _ = queue.work(() => undefined);
    const completed = async () => (await queue.describe())?.completed;
    await expect.poll(completed, patiently).toBe(3);
    await allow('alice', 'reports', 'READ', 'ALTER_CONFIGS');
    await open(alice, 'queues/reports/completed');
    await button(alice, 'Retention').click();
    await alice.getByLabel('Jobs to keep').fill('1');
    await alice.keyboard.press('Enter');
    await alice.getByText('A limit of 1 deletes 2 of the 3 completed jobs.').waitFor();
    await checkLayout(alice);
    await button(alice, 'Cancel').click();
    expect((await queue.describe())?.retention.completed).toEqual({});
    await button(alice, 'Save retention').click();
    await button(alice, 'Save and delete jobs').click();
    await expect.poll(completed, patiently).toBe(1);
  });

  test("a broker's default retention needs a confirmation too", async () => {
    // The warnings for these topics are taller than the screen.
    const producer = kafka.producer();
    for (let index = 0; index < 10; index++) {
      await producer.send(`inheriting-${index}`, { value: 'x' });
      await allow('alice', `inheriting-${index}`, 'DESCRIBE');
    }
    await allow('alice', undefined, 'DESCRIBE', 'ALTER_CONFIGS');
    await allow('eve', undefined, 'DESCRIBE_CONFIGS');
    const submit = async (page: Page): Promise<void> => {
      await open(page, 'brokers/1');
      await page.getByLabel('Search configuration').fill('log.retention.bytes');
      await button(page, /^log.\s?retention.\s?bytes/).click();
      await page.getByRole('textbox', { name: 'log.retention.bytes' }).fill('1B');
      await page.keyboard.press('Enter');
    };
    await submit(eve);
    await eve.locator('.change').getByText('User:eve is not authorized').waitFor();
    expect(await eve.getByRole('dialog').count()).toBe(0);
    expect((await kafka.admin.describeConfig({ broker: 1 }))['log.retention.bytes']?.value).toBe('-1');

    await submit(alice);
    await alice.getByText('of topic inheriting').first().waitFor();
    await alice.locator('.window:focus-within').waitFor();
    expect(await alice.evaluate('document.querySelector(".window").scrollTop')).toBe(0);
    await checkLayout(alice);
  });

  test("a group's page shows one lag, although its finding and its charts were sampled earlier", async () => {
    const produce = (length: number) =>
      kafka.producer().send(
        'lagging',
        Array.from({ length }, () => ({ value: 'x' })),
      );
    await produce(777);
    await kafka.admin.alterConsumerGroupOffsets('billing', { lagging: 'earliest' });
    const resource = { resourceType: 'GROUP', resourceName: 'billing' } as const;
    await kafka.admin.createAcls([{ principal: 'User:alice', operation: 'DESCRIBE', ...resource }]);
    await allow('alice', 'lagging', 'DESCRIBE');
    await allow('alice', undefined, 'DESCRIBE', 'DESCRIBE_CONFIGS');
    await open(alice, 'groups/billing');
    await alice.getByText('Group billing has unconsumed records').waitFor();
    await alice.getByRole('heading', { name: 'Consumer lag (records)' }).waitFor();
    await produce(111);
    await alice.getByText('Consumer lag: 888 records').waitFor();
    const texts = await alice.locator('.findings, h2, .verdict').allInnerTexts();
    expect(texts.join(' ').match(/\b(777|888)\b/g)).toEqual(['888']);
    await checkLayout(alice);
    await open(eve, 'groups/billing');
    await eve.getByText('User:eve is not authorized').waitFor();
  });

  test('registers schema versions after a compatibility check, and starts a record from the schema', async () => {
    await kafka.admin.createTopics({ bills: {} });
    await allow('alice', 'bills', 'READ', 'WRITE');
    const check = async (page: Page, ...fields: object[]): Promise<void> => {
      const schema = { type: 'record', name: 'Bill', fields: [{ name: 'total', type: 'int' }, ...fields] };
      await page.getByRole('textbox', { name: 'Schema' }).fill(JSON.stringify(schema));
      expect(await button(page, 'Register').isDisabled()).toBe(true);
      await button(page, 'Check compatibility').click();
    };
    await open(alice, 'topics/bills/schemas');
    await button(alice, 'New schema').click();
    await check(alice);
    await alice.getByText('Compatible', { exact: true }).waitFor();
    await checkLayout(alice);
    await button(alice, 'Register').click();
    await button(alice, 'New version').click();
    await check(alice, { name: 'note', type: 'string' });
    await alice.getByText('The schema is incompatible').waitFor();
    expect(await button(alice, 'Register').isDisabled()).toBe(true);
    await checkLayout(alice);
    await check(alice, { name: 'note', type: 'string', default: '' });
    await button(alice, 'Register').click();
    await alice.getByText('Version 2, schema ID').waitFor();

    await open(eve, 'schemas/bills-value');
    await button(eve, 'New version').click();
    await check(eve);
    await button(eve, 'Register').click();
    await eve.getByText('--operation WRITE --topic bills').waitFor();

    const produceExample = async (page: Page): Promise<void> => {
      await open(page, 'topics/bills');
      await button(page, 'Produce record').click();
      await button(page, 'Start from schema').click();
      await expect.poll(() => page.locator('textarea[name=value]').inputValue(), patiently).toContain('"note": ""');
      await button(page, 'Produce').click();
    };
    await produceExample(eve);
    await eve.getByText('User:eve is not authorized').waitFor();
    await produceExample(alice);
    await alice.getByText('{"total":0,"note":""}').waitFor();
    await checkLayout(alice);
  });

  test('empties a topic, and explains why a compacted topic cannot be emptied', async () => {
    await kafka.admin.createTopics({ scratch: { partitions: 2 }, prices: { config: { 'cleanup.policy': 'compact' } } });
    await kafka.producer().send(
      'scratch',
      [0, 1].map((partition) => ({ value: 'x', partition })),
    );
    await allow('alice', 'scratch', 'READ', 'DELETE', 'DESCRIBE_CONFIGS');
    await allow('alice', 'prices', 'DELETE');
    const starts = async () =>
      (await kafka.admin.listOffsets({ scratch: { 0: 'earliest', 1: 'earliest' } }))['scratch'];
    const empty = async (page: Page, topic: string): Promise<void> => {
      await open(page, `topics/${topic}/settings`);
      await button(page, 'Empty topic').click();
      await page.getByLabel('Type the name').fill(topic);
      await checkLayout(page);
      await page.getByLabel('Type the name').press('Enter');
    };
    await empty(eve, 'scratch');
    await eve.getByText('--operation DELETE --topic scratch').waitFor();
    expect(await starts()).toEqual({ 0: 0, 1: 0 });
    await empty(alice, 'scratch');
    await alice.getByText('No records yet').waitFor();
    expect(await starts()).toEqual({ 0: 1, 1: 1 });
    // Eve can read the policy. Alice cannot, and gets the explanation from the broker's response.
    await open(eve, 'topics/prices/settings');
    await button(eve, 'Empty topic').click();
    await eve.getByText('cleanup.policy=compact cannot be emptied').waitFor();
    await checkLayout(eve);
    await empty(alice, 'prices');
    await alice.getByText('cleanup.policy=compact cannot be emptied').waitFor();
  });

  test('shows which principals can use a topic', async () => {
    await kafka.admin.createTopics({ 'pay.cards': {} });
    const topic = { resourceType: 'TOPIC', resourceName: 'pay.cards' } as const;
    await kafka.admin.createAcls([
      { ...topic, principal: 'User:shop', operation: 'WRITE', resourceName: 'pay.', patternType: 'PREFIXED' },
      { ...topic, principal: 'User:shop', operation: 'READ', host: '10.0.0.7' },
      { ...topic, principal: 'User:eve', operation: 'READ', permission: 'DENY' },
      { ...topic, principal: 'User:other', operation: 'READ', resourceName: 'pay.cash' },
    ]);
    await allow('alice', 'pay.cards', 'READ');
    await allow('alice', undefined, 'DESCRIBE');
    await open(alice, 'topics/pay.cards/access');
    const rows = alice.getByRole('table', { name: 'Principals' }).locator('tbody tr');
    await rows.first().waitFor();
    expect((await rows.allInnerTexts()).map((text) => text.replaceAll(/\s+/g, ' ').trim())).toEqual([
      'User:alice any Allowed Denied Describe',
      'User:eve any Denied Denied Describe, Describe configs',
      'User:shop any Denied Allowed Describe',
      'User:shop 10.0.0.7 Allowed Allowed Describe',
      'All other principals any Denied Denied none',
    ]);
    await checkLayout(alice);
    await open(eve, 'topics/pay.cards/access');
    await eve.getByText('--operation DESCRIBE --cluster').waitFor();
  });

  test('filters dead letters by their error, and replays the previewed ones to the replay topic', async () => {
    const failed = 'orders.billing.failed';
    const replay = 'orders.billing.replay';
    await kafka.admin.createTopics({ [failed]: { partitions: 2 }, [replay]: { partitions: 1 } });
    const letterOf = (n: number) => {
      const error = n % 2 === 0 ? 'Error: unknown item' : 'Error: database is down';
      return { key: `o-${n}`, value: `{"n":${n}}`, headers: { 'event-id': `e-${n}`, 'dead-letter-error': error } };
    };
    await kafka.producer().send(
      failed,
      Array.from({ length: 1200 }, (_, n) => letterOf(n)),
    );
    await allow('alice', failed, 'READ');
    await allow('alice', replay, 'WRITE');
    const preview = async (page: Page): Promise<Locator> => {
      await open(page, `topics/${failed}`);
      await page.locator('td', { hasText: 'Error: unknown item' }).first().waitFor();
      await page.getByLabel('Contains').fill('database');
      await page.getByText('50 matches on this page').waitFor();
      await checkLayout(page);
      await button(page, 'Replay matches').click();
      await page.getByText('600 dead letters selected').waitFor();
      await expect.poll(() => page.getByLabel('Target topic').inputValue(), patiently).toBe(replay);
      return page.getByRole('dialog');
    };
    const denied = await preview(eve);
    await eve.getByText(`--operation WRITE --topic ${replay}`).waitFor();
    expect(await button(denied, 'Replay 600 dead letters').isDisabled()).toBe(true);

    const dialog = await preview(alice);
    await dialog.getByText('The originals remain').waitFor();
    await dialog.getByText('This replay is at least once').waitFor();
    await kafka.producer().send(failed, letterOf(1201));
    await dialog.getByRole('checkbox', { name: '{"n":1}' }).uncheck();
    await checkLayout(alice);
    await button(dialog, 'Replay 599 dead letters').click();
    await dialog.getByText('Replayed 599 of 599 dead letters, at least once').waitFor();
    await checkLayout(alice);
    const read = (topic: string) => Array.fromAsync(kafka.consumer({ topics: [topic], stopAtEnd: true }));
    const copies = (await read(replay)).map(({ key, headers }) => `${String(key)} ${JSON.stringify(headers)}`);
    const expected = Array.from({ length: 599 }, (_, index) => 2 * index + 3).map(
      (n) => `o-${n} {"event-id":"e-${n}"}`,
    );
    expect(copies.toSorted()).toEqual(expected.toSorted());
    expect(await read(failed)).toHaveLength(1201);

    await button(dialog, 'Close').click();
    await button(alice, /^Record /)
      .first()
      .click();
    await button(alice, 'Replay').click();
    await button(alice, 'Replay 1 dead letter').click();
    await alice.getByText('Replayed 1 of 1').waitFor();

    await open(alice, `topics/${failed}?from=offset&at=500`);
    await button(alice, 'Replay all').click();
    expect(await dialog.innerText()).toContain('--from 500');
  });

  test('finds a dead job by its data, and retries those with one error', async () => {
    const queue = kafka.queue<{ to: string }>('emails');
    await queue.addBulk(
      Array.from({ length: 60 }, (_, n) => ({ value: { to: `user${n}@example.com` }, id: `job-${n}` })),
    );
    const fail = ({ id }: { id: string }) =>
      Promise.reject(new UnrecoverableError(id.endsWith('0') ? 'bounced' : 'timeout'));
    const worker = queue.work(fail, { onFailed: () => undefined });
    await expect.poll(async () => (await queue.describe())?.dead, patiently).toBe(60);
    await worker.close();
    await allow('alice', 'emails', 'READ', 'WRITE');
    await open(alice, 'queues/emails/dead');
    await alice.getByLabel('Filter').fill('value.to = user3@example.com');
    await expect.poll(() => alice.locator('.jobs > li a').allInnerTexts(), patiently).toEqual(['job-3']);
    await checkLayout(alice);
    const retry = async (page: Page): Promise<void> => {
      await open(page, 'queues/emails/dead');
      await page.getByLabel('Data or error contains').fill('bounced');
      await button(page, 'Retry matches').click();
      await page.getByText('6 jobs selected').waitFor();
      await checkLayout(page);
      await button(page, 'Retry 6 jobs').click();
    };
    await retry(eve);
    await eve.getByText('--operation WRITE --topic emails').waitFor();
    await retry(alice);
    await alice.getByText('Retried 6 of 6 jobs').waitFor();
    expect(await queue.describe()).toMatchObject({ dead: 54, waiting: 6 });

    await open(eve, 'topics/emails/settings');
    await button(eve, 'Empty topic').click();
    await eve.getByText('tidelog queues purge emails').waitFor();
  });
});
