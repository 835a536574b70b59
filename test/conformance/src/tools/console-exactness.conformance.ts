/** Checks in a browser that the web console replays and exports records exactly, and changes nothing that is typed. */
import { readFileSync } from 'node:fs';
import { Kafka, UnrecoverableError } from '@tidelog/client';
import type { TestCluster } from '@tidelog/testing';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { buildConsole } from '../../../../scripts/console.ts';
import { launchChromium, violationsOf } from '../support/browser.ts';
import { builtPage, patiently, startConsole } from '../support/console.ts';
import { requireTools } from '../support/requirements.ts';

describe('exactness of the web console', requireTools('chromium'), () => {
  let cluster: TestCluster;
  let address: string;
  let kafka: Kafka;
  let browser: Browser;
  let page: Page;
  const pageErrors: string[] = [];

  const range = (length: number): number[] => Array.from({ length }, (_, n) => n);
  const button = (name: string | RegExp): Locator => page.getByRole('button', { name, exact: true }).last();
  const see = (text: string | RegExp): Promise<void> => page.getByText(text).first().waitFor();
  const fill = (label: string, text: string): Promise<void> =>
    page.locator('form').last().getByLabel(label).first().fill(text);

  async function press(name: string): Promise<void> {
    await button(name).and(page.locator(':enabled')).press('Enter');
  }

  async function open(path: string, name?: string): Promise<void> {
    await page.goto('about:blank');
    await page.goto(`${address}/#/${path}`);
    if (name !== undefined) await press(name);
  }

  async function read(topic: string, isolation: 'read_committed' | 'read_uncommitted' = 'read_committed') {
    await using consumer = kafka.consumer({ topics: [topic], stopAtEnd: true, isolation });
    return await Array.fromAsync(consumer);
  }

  beforeAll(async () => {
    await buildConsole(builtPage);
    const settings = {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    };
    ({ cluster, address } = await startConsole({ settings }));
    kafka = new Kafka(cluster.bootstrap);
    browser = await launchChromium();
  });

  beforeEach(async () => {
    page = await browser.newPage({ timezoneId: 'Europe/Berlin' });
    page.setDefaultTimeout(patiently.timeout);
    page.on('pageerror', (error) => pageErrors.push(error.message));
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

  test("a replay copies each record once through a kill of the console's broker and a reload", async () => {
    await kafka.admin.createTopics({ 'kill.failed': { partitions: 2 }, 'kill.replay': {} });
    await kafka.producer().send(
      'kill.failed',
      range(1000).map((n) => ({ value: String(n), partition: n % 2 })),
    );
    await open('topics/kill.failed', 'Replay all');
    let batches = 0;
    await page.route('**/replay', async (route) => {
      batches++;
      if (batches === 2) {
        // The broker is killed as soon as the batch's copies are written, usually before their commit.
        const end = async () => (await kafka.admin.listOffsets({ 'kill.replay': { 0: 'latest' } }))['kill.replay']?.[0];
        const sent = Promise.allSettled([route.fetch()]);
        await vi.waitUntil(async () => Number(await end()) > 300, { ...patiently, interval: 1 });
        cluster.kill(1);
        await sent;
        await route.abort();
      } else if (batches === 4) await route.fetch().then(() => route.abort());
      else await route.continue();
    });
    await press('Replay 1,000 records');
    await see('Stopped. Replayed 200 of 1,000');
    await cluster.restart(1);
    await vi.waitFor(() => fetch(address), patiently);
    await press('Continue');
    await see('Stopped. Replayed 400 of 1,000');
    await open('topics/kill.failed', 'Replay all');
    await see('An unfinished replay has copied or skipped 600 of these');
    expect(await violationsOf(page)).toEqual([]);
    await press('Replay 400 records');
    await see('Replayed 400 of 400');
    expect((await read('kill.replay')).map(({ value }) => Number(value)).sort((a, b) => a - b)).toEqual(range(1000));
    await expect.poll(() => kafka.admin.listGroups(), patiently).toEqual([]);
  });

  test('a replay names a rejected record, and can skip it or start again', async () => {
    const config = { 'cleanup.policy': 'compact', 'max.message.bytes': 10_000 };
    await kafka.admin.createTopics({ 'bad.failed': {}, 'bad.replay': { config } });
    const records = range(500).map((n) => ({
      key: n === 300 ? null : String(n),
      value: 'x'.repeat(n === 250 ? 20_000 : 1),
    }));
    await kafka.producer().send('bad.failed', records);
    await open('topics/bad.failed', 'Replay all');
    await press('Replay 500 records');
    await see('The target rejects record 0@250');
    await Promise.all([page.waitForResponse('**/replay'), press('Continue')]);
    await press('Skip this record');
    await see('The target rejects record 0@300');
    expect(await read('bad.replay', 'read_uncommitted')).toHaveLength(299);
    await open('topics/bad.failed', 'Replay all');
    await press('Start again');
    await press('Replay 500 records');
    await press('Skip all rejected');
    await see('Replayed 498 of 500 records. Skipped 2 that the target rejects: 0@250, 0@300');
    expect(await read('bad.replay', 'read_uncommitted')).toHaveLength(299 + 498);
  });

  test('a download has every match in offset order, with its original bytes', async () => {
    const values = range(120).map((n) => (n === 7 ? Buffer.alloc(100_000, 0xff) : Buffer.from(`\0\0\0\0\u0001${n}`)));
    await kafka.producer().send(
      'exported',
      values.flatMap((value) => [
        { key: 'a', value },
        { key: 'b', value: 'other' },
      ]),
    );
    await open('topics/exported?key=a');
    const download = page.waitForEvent('download');
    await button('Download matches').click();
    const lines = readFileSync(await (await download).path(), 'utf8')
      .trimEnd()
      .split('\n');
    const records = lines.map((line) => JSON.parse(line) as { value?: string; valueBase64: string });
    expect(
      records.map(({ value, valueBase64 }) =>
        value === undefined ? Buffer.from(valueBase64, 'base64') : Buffer.from(value),
      ),
    ).toEqual(values);
    await see('Saved 120 records');
  });

  test('a form rejects what it does not understand, at its field', async () => {
    await kafka.queue('typed').add({}, { id: 'j', delayMs: 3_600_000 });
    const mistakes = [
      ['security/quotas', 'New quota', { Produce: ['10 megs', 'Expected a size'] }],
      [
        'security',
        'New ACL',
        {
          Principal: ['user:alice', 'capital U'],
          'Client IP': ['localhost', 'Expected an IP address'],
          'Resource name': ['orders*', 'matches no topic'],
        },
      ],
      ['queues/typed/delayed', 'Reschedule job j', { 'Due time': ['20277-01-01 09:00', 'Expected a time'] }],
      [
        'queues/typed',
        'New job',
        { Value: ['{to: 1}', 'Expected JSON'], 'Custom ID': ['x'.repeat(300), 'at most 255'] },
      ],
      [
        'queues/typed/schedules',
        'New schedule',
        { Cron: ['every monday', 'Expected minute, hour'], 'Time zone': ['Berlin', 'Europe/Berlin'] },
      ],
      ['topics/typed', 'Produce record', { Headers: ['accept', 'Expected name=value'] }],
    ] as const;
    for (const [path, name, fields] of mistakes) {
      await open(path, name);
      for (const [label, [text, error]] of Object.entries<readonly [string, string]>(fields)) {
        await fill(label, text);
        await page.locator('.noted', { hasText: label }).locator('.invalid', { hasText: error }).waitFor();
      }
      expect(await page.locator('form button.primary').isDisabled()).toBe(true);
      expect(await violationsOf(page)).toEqual([]);
    }
    await open('topics/typed?from=offset&at=-1');
    await see('Expected a whole number of at least 0');
    expect(await button('Replay all').count()).toBe(0);
  });

  test('a form saves exactly what was typed, and keeps what it does not show', async () => {
    await open('security/quotas', 'New quota');
    await fill('Produce', '10MB');
    await press('Save');
    await page.getByRole('cell', { name: '10 MB/s' }).waitFor();
    expect(await kafka.admin.describeClientQuotas()).toMatchObject([{ quotas: { producer_byte_rate: 10_000_000 } }]);

    await kafka.admin.createTopics({ headed: { config: { 'retention.ms': 47 * 3_600_000 } } });
    await open('topics/headed', 'Produce record');
    await see('retention 1 day 23 hours');
    await fill('Headers', 'accept=text/html, application/json\ntag=a\ntag: b');
    await press('Produce');
    await see('at offset 0');
    const headers = Array.from((await read('headed'))[0]?.headers ?? [], ([name, value]) => `${name} ${String(value)}`);
    expect(headers).toEqual(['accept text/html, application/json', 'tag a', 'tag b']);

    const queue = kafka.queue('options');
    await queue.add({}, { id: 'once', attempts: 1 });
    await queue.schedule('s', { n: 1 }, { everyMs: 5_400_000, name: 'report', headers: { tenant: 'acme' } });
    const fail = ({ name }: { name: string }) =>
      Promise.reject(name === 'report' ? new UnrecoverableError('due') : new Error('down'));
    await using _ = queue.work(fail, { onFailed: () => undefined });
    await open('queues/options/dead', 'Copy to new job');
    await fill('Custom ID', 'copy');
    await press('Add job');
    await see('Added job copy.');
    await expect.poll(() => queue.get('copy'), patiently).toMatchObject({ state: 'dead', attempt: 1 });
    await open('queues/options/schedules', 'Edit schedule s');
    expect(await page.getByLabel('Or an interval').inputValue()).toBe('1 hour 30 minutes');
    await fill('Or an interval', '1s');
    await press('Save schedule');
    const job = await vi.waitUntil(
      async () => (await queue.list({ state: 'dead' })).jobs.find(({ name }) => name === 'report'),
      patiently,
    );
    await queue.unschedule('s');
    expect([job.value, job.headers.get('tenant')]).toEqual([{ n: 1 }, 'acme']);
  });

  test('a link with times selects the same records in another time zone', async () => {
    const records = [11, 12, 13].map((hour) => ({ value: `at ${hour}`, timestamp: Date.UTC(2026, 0, 1, hour) }));
    await kafka.producer().send('timed', records);
    await open('topics/timed?from=time');
    await page.getByLabel('Time', { exact: true }).fill('2026-01-01 13:00');
    await page.getByLabel('End time').fill('2026-01-01 14:00');
    await see('--from 2026-01-01T12:00:00.000Z --until 2026-01-01T13:00:00.000Z');
    await using other = await browser.newPage({ timezoneId: 'America/New_York' });
    await other.goto(page.url());
    await expect
      .poll(() => other.locator('td.time, td.value').allInnerTexts(), patiently)
      .toEqual(['2026-01-01 07:00:00 UTC-5', 'at 12']);
  });

  test('a dialog cannot be closed while its request is in flight, and emptying spares newer records', async () => {
    await kafka.producer().send('emptied', { value: 'shown' });
    await open('topics/emptied/settings', 'Empty topic');
    await see('(up to 1)');
    await kafka.producer().send('emptied', { value: 'newer' });
    const released = Promise.withResolvers<void>();
    await page.route('**/records/delete', (route) => released.promise.then(() => route.continue()));
    await fill('Type the name', 'emptied');
    await page.keyboard.press('Enter');
    await expect.poll(() => button('Close').isDisabled(), patiently).toBe(true);
    await page.keyboard.press('Escape');
    expect(await page.getByRole('dialog').count()).toBe(1);
    released.resolve();
    await button('Record 0@1').waitFor();
    await open('topics/emptied?from=offset&at=0&partition=0');
    await see('Offset 0 has no record');
  });

  test('a wrong address explains itself', async () => {
    await open('topics/100%');
    await page.getByRole('alert').waitFor();
    await open('brokers/99');
    await see('The cluster has no broker 99');
  });
});
