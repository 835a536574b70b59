/**
 * Tests the playground in Chromium, through its buttons and its text only. The page is loaded from a file: URL. Each
 * step of a lesson waits until its own text is true, so a lesson that reaches its end has checked its claims.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { SeededRandom, sumOf } from '@tidelog/base';
import type { Browser, Locator, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { buildPlayground } from '../../../../scripts/playground/build.ts';
import { launchChromium, violationsOf } from '../support/browser.ts';
import { requireTools } from '../support/requirements.ts';

/** What the page shows at the end of each lesson. The timeline lists the newest event first. */
const outcomes = [
  { id: 'partitions', sent: 6, shows: /A1\s+0\s+A2\s+1\s+A3\s+2/ },
  { id: 'offsets', sent: 5, shows: /D1\s+E1\s+A1\s+B1\s+C1\s+D1\s+E1.*Committed offset\s+5/s },
  { id: 'batching', sent: 7, shows: /linger.ms.*B4\s+6/s },
  { id: 'segments', sent: 9, shows: /Compaction deleted A3 and A4.*Retention deleted A1, B1, A2, and B2/s },
  { id: 'replication', sent: 2, shows: /joined the ISR.*left the ISR/s },
  { id: 'failover', sent: 3, shows: /joined the ISR.*now leads partition 0.*controller fenced.*You killed/s },
  { id: 'acks', sent: 3, lost: 1, shows: /truncated A1.*is a stale leader/s },
  { id: 'idempotence', sent: 2, duplicated: 1, shows: /was dropped.*stored 1 record again.*was dropped/s },
  { id: 'groups', sent: 6, shows: /billing-1 now reads partitions 0, 1, and 2/ },
  { id: 'controller', sent: 2, shows: /is the active controller.*has no active controller/s },
];

/** The settings that can take a record out of the fault model's protection. */
const safetySettings = ['acks', 'enable.idempotence', 'Replication factor', 'min.insync.replicas', 'flush.before.ack'];
const stepSeconds = 0.3;

describe('playground', requireTools('chromium'), () => {
  let directory: string;
  let url: string;
  let browser: Browser;
  let page: Page;
  const errors: string[] = [];

  const button = (name: string): Locator => page.getByRole('button', { name, exact: true });

  /** Waits for an element. Fails at once if the page reports a defect instead. */
  async function waitFor(selector: string): Promise<void> {
    await page.locator(`${selector}, [role=alert]`).waitFor();
    expect(errors).toEqual([]);
  }

  async function counters(): Promise<Record<string, number>> {
    const texts = await page.getByLabel('Record counts').getByRole('listitem').allInnerTexts();
    return Object.fromEntries(texts.map((text) => [text.split(' ')[1], Number.parseInt(text)]));
  }

  /** Starts a paused cluster. Only `advance` moves its clock, so the same clicks always have the same outcome. */
  async function openSandbox(): Promise<void> {
    await page.goto(`${url}#`);
    await page.getByLabel('Lessons').waitFor();
    await button('Step').click();
    await button('Play').waitFor();
    await button('Reset').click();
    await waitFor('[role=timer]:text-is("0:00.0")');
  }

  async function advance(seconds: number): Promise<void> {
    const click = (step: { click(): void }, count: number): void => {
      for (let i = 0; i < count; i++) step.click();
    };
    await page.locator('.time-controls button', { hasText: 'Step' }).evaluate(click, Math.ceil(seconds / stepSeconds));
    await waitFor('[role=timer][aria-busy=false]');
  }

  async function clickAtRandom({ seconds, except }: { seconds: number; except: readonly string[] }): Promise<void> {
    const random = new SeededRandom(1);
    const pick = async (all: Locator): Promise<Locator> => all.nth(random.below(await all.count()));
    const buttons = page.locator('.picture button:enabled');
    const repairs = page.locator('.picture button.primary, button:text-is("Start stream")');
    const settings = page.locator(`.picture select${except.map((name) => `:not([name="${name}"])`).join('')}`);
    for (let elapsed = 0; elapsed < seconds;) {
      // Without extra repairs, the cluster would be down most of the time.
      await (await pick(repairs)).dispatchEvent('click');
      await (await pick(buttons)).dispatchEvent('click');
      const setting = await pick(settings);
      await setting.selectOption({ index: random.below(await setting.locator('option').count()) });
      const pause = 0.1 + 20 * random.next() ** 2;
      await advance(pause);
      elapsed += pause;
    }
  }

  async function repair(): Promise<void> {
    const repairs = page.getByRole('button', { name: /^(Restart|Reconnect|Stop stream)$/ });
    while ((await repairs.count()) > 0) await repairs.first().click();
    for (const add of await button('Add consumer').all()) if (await add.isEnabled()) await add.click();
    await button('Play').click();
    await waitFor(':text-is("All replicas are in sync.")');
    await waitFor(':text-is("Unacknowledged: 0")');
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'tidelog-playground-'));
    await buildPlayground(directory);
    url = pathToFileURL(join(directory, 'index.html')).href;
    browser = await launchChromium();
    page = await browser.newPage();
    // This timeout only catches hangs, so it allows for a heavily loaded machine.
    page.setDefaultTimeout(300_000);
    page.on('pageerror', (error) => errors.push(error.stack ?? error.message));
    page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
    page.on('request', (request) => request.url().startsWith('file:') || errors.push(`requested ${request.url()}`));
    await page.goto(url);
    await waitFor('[role=timer]');
    await button('Pause').click();
    await page.getByLabel('Speed').selectOption('100');
  });

  afterEach(() => {
    expect(errors.splice(0)).toEqual([]);
  });

  afterAll(async () => {
    await browser?.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test('all files together are smaller than 1 MB', () => {
    const sizeOf = (name: string): number => gzipSync(readFileSync(join(directory, name))).length;
    expect(sumOf(readdirSync(directory), sizeOf)).toBeLessThan(1_000_000);
  });

  test('every lesson is tested, and linked from the Concepts page', async () => {
    const links = await page.getByLabel('Lessons').getByRole('link').all();
    const fragments = await Promise.all(links.map((link) => link.getAttribute('href')));
    expect(fragments).toEqual(outcomes.map(({ id }) => `#${id}`));
    const concepts = readFileSync('docs/start/concepts.md', 'utf8');
    expect(concepts.match(/(?<=playground\/README\.md)#\w+/g)).toEqual(fragments);
  });

  test.each(outcomes)('the lesson $id reaches its outcome by keyboard', async (outcome) => {
    const { id, sent, lost = 0, duplicated = 0, shows } = outcome;
    await page.goto(`${url}#${id}`);
    await waitFor('.guided .proceed:focus');
    const steps = Number(await page.getByLabel('Completed steps').getAttribute('max'));
    for (let step = 1; step <= steps; step++) {
      await page.keyboard.press('Enter');
      await waitFor(`progress[value="${step}"]`);
      if (id === 'acks' && step === 2) expect(await violationsOf(page)).toEqual([]);
    }
    await button('Pause').dispatchEvent('click');
    expect(await counters()).toEqual({ sent, acknowledged: sent, failed: 0, lost, duplicated });
    expect(await page.getByRole('main').innerText()).toMatch(shows);
    expect(await page.locator('pre').innerText()).toContain('npx tidelog');
    if (id === 'acks') expect(await violationsOf(page)).toEqual([]);
  });

  test('a record travels to the leader, then to the followers, and then to a consumer', async () => {
    await openSandbox();
    await button('Stop stream').click();
    expect(await counters()).toMatchObject({ sent: 2, acknowledged: 1 });
    for (const inFlight of [['A2'], ['A2', 'A2'], ['A2', 'ack']]) {
      await advance(stepSeconds);
      expect((await page.locator('.flight').allInnerTexts()).sort()).toEqual(inFlight);
      await advance(stepSeconds);
    }
  });

  test('a broken cluster fits each width and has no accessibility violations', async () => {
    await openSandbox();
    await advance(5);
    await button('Cut links').first().click();
    await advance(15);
    await button('Kill').last().click();
    for (const [width, colorScheme] of [
      [360, 'light'],
      [1440, 'dark'],
      [1024, 'light'],
    ] as const) {
      await page.setViewportSize({ width, height: 800 });
      await page.emulateMedia({ colorScheme });
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
      expect(await violationsOf(page)).toEqual([]);
    }
  });

  test.each([
    { flush: 'true', lost: 0 },
    { flush: 'false', lost: 1 },
  ])('a power cut with flush.before.ack=$flush loses $lost of the records', async ({ flush, lost }) => {
    await openSandbox();
    await page.getByLabel('flush.before.ack').selectOption(flush);
    await button('Stop stream').click();
    await advance(2.5);
    await button('Cut all power').click();
    await repair();
    expect(await counters()).toEqual({ sent: 2, acknowledged: 2, failed: 0, lost, duplicated: 0 });
  });

  test('with acks=0, only a record that the new leader lacks counts as lost', async () => {
    await openSandbox();
    await button('Stop stream').click();
    await page.locator('[name=acks]').selectOption('0');
    await button('Send').click();
    await advance(3);
    expect(await page.getByLabel('Timeline').innerText()).not.toContain('lost');
    await page.locator('.broker:has(.leader .record)').getByText('Cut links').click();
    await button('Send').click();
    await advance(20);
    expect(await counters()).toEqual({ sent: 4, acknowledged: 2, failed: 0, lost: 1, duplicated: 0 });
  });

  test('actions take visible effect while paused, and a removed replica is not reported as a fault', async () => {
    await openSandbox();
    await button('Drop next ack').click();
    await page.getByLabel('Replication factor').selectOption('2');
    await button('Add partition').click();
    expect(await button('Add partition').isEnabled()).toBe(false);
    await advance(1);
    expect(await button('Add partition').isEnabled()).toBe(true);
    expect(await page.getByLabel('Timeline').innerText()).toMatch(/It is no longer a replica.*drop the next ack/s);
  });

  test('ten virtual minutes of random clicks lose no protected record', { timeout: 1_800_000 }, async () => {
    await openSandbox();
    await clickAtRandom({ seconds: 600, except: safetySettings });
    await repair();
    await expect.poll(async () => new Set(await page.locator('.lag td').allInnerTexts())).toEqual(new Set(['0']));
    const { acknowledged, ...others } = await counters();
    expect(others).toMatchObject({ lost: 0, duplicated: 0 });
    expect(acknowledged).toBeGreaterThan(50);
  });

  test('the cluster recovers from random clicks that include the unsafe settings', async () => {
    await openSandbox();
    await clickAtRandom({ seconds: 100, except: [] });
    await repair();
  });

  test('explains the requirements in a browser that lacks a feature', async () => {
    await page.close();
    page = await browser.newPage();
    await page.addInitScript('delete CSS.supports');
    await page.goto(url, { timeout: 300_000 });
    expect(await page.getByRole('main').innerText()).toMatch(/could not start in this browser.*Firefox \d+/s);
    expect(await violationsOf(page)).toEqual([]);
  });
});
