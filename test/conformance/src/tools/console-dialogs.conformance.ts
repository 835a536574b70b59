/** Takes every form that changes something through going offline, a lost response and a concurrent change. */
import { Kafka } from '@tidelog/client';
import type { ClusterOptions, TestCluster } from '@tidelog/testing';
import type { Browser, Locator, Page, Request } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { buildConsole } from '../../../../scripts/console.ts';
import { launchChromium } from '../support/browser.ts';
import { dialogs, type Dialog, type DialogContext } from '../support/console-dialogs.ts';
import { builtPage, patiently, startConsole } from '../support/console.ts';
import { requireTools } from '../support/requirements.ts';

const clusters: Readonly<Record<keyof typeof dialogs, ClusterOptions>> = {
  oneBroker: {
    schemaRegistry: true,
    settings: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      // This allows a hanging transaction.
      'transaction.partition.verification.enable': 'false',
    },
  },
  threeBrokers: { brokers: 3, settings: { 'balancer.mode': 'paused' } },
};

const isChange = (request: Request): boolean => 'idempotency-key' in request.headers();

describe.each(['oneBroker', 'threeBrokers'] as const)(
  "the web console's forms with %s",
  requireTools('chromium'),
  (kind) => {
    let cluster: TestCluster;
    let address: string;
    let kafka: Kafka;
    let browser: Browser;
    let page: Page;
    const pageErrors: string[] = [];

    beforeAll(async () => {
      await buildConsole(builtPage);
      ({ cluster, address } = await startConsole(clusters[kind]));
      if (kind === 'threeBrokers') await cluster.stop(3);
      kafka = new Kafka(cluster.bootstrap);
      browser = await launchChromium();
      page = await browser.newPage();
      page.setDefaultTimeout(patiently.timeout);
      page.on('pageerror', (error) => pageErrors.push(error.message));
    });

    afterAll(async () => {
      await browser?.close();
      await kafka?.close();
      await cluster?.[Symbol.asyncDispose]();
    });

    const api: DialogContext['api'] = async (method, path, body) => {
      const content = body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
      const response = await fetch(`${address}/api${path}`, { method, ...content });
      expect(response.status, `${method} ${path}`).toBeLessThan(300);
      return await response.json();
    };

    /** Fills in the form, and returns its enabled button. */
    async function open(dialog: Omit<Dialog, 'read' | 'interfere'>): Promise<Locator> {
      const { path, open: name, fields = {}, prepare, confirm } = dialog;
      await page.goto('about:blank');
      await page.goto(`${address}/#/${path}`);
      await page.getByRole('button', { name, exact: true }).press('Enter');
      const form = page.locator('form').last();
      for (const [label, text] of Object.entries(fields))
        await form.locator('input').and(form.getByLabel(label)).first().fill(text);
      await prepare?.(page);
      const button = form.getByRole('button', { name: confirm, exact: true });
      await expect.poll(() => button.isEnabled(), patiently).toBe(true);
      return button;
    }

    async function submit(button: Locator): Promise<number> {
      const [response] = await Promise.all([page.waitForResponse((one) => isChange(one.request())), button.click()]);
      await page.keyboard.press('Shift');
      return response.status();
    }

    test.each(Object.entries(dialogs[kind]))('%s', async (title, setUp) => {
      const name = title.replaceAll(' ', '-');
      const first = await setUp({ kafka, api, name: `${name}-1` });
      const before = await first.read();
      const button = await open(first);
      await page.context().setOffline(true);
      await button.press('Enter');
      await page.locator('form [role=alert]').waitFor();
      await page.context().setOffline(false);
      await page.evaluate("fetch('api/session').then(() => new Promise(requestAnimationFrame))");
      expect(await first.read(), 'after the network has returned').toEqual(before);

      const lost = Promise.withResolvers<number>();
      await page.route('**/api/**', async (route) => {
        if (!isChange(route.request())) return await route.fallback();
        lost.resolve((await route.fetch()).status());
        return await route.abort();
      });
      const failed = page.waitForEvent('requestfailed', isChange);
      await button.press('Enter');
      expect(await lost.promise).toBeLessThan(300);
      await failed;
      await page.unrouteAll({ behavior: 'ignoreErrors' });
      await page.getByText('may or may not have been applied').waitFor();
      await expect.poll(first.read, patiently).not.toEqual(before);
      const applied = await first.read();
      expect(await submit(button), 'the retry after a lost response').toBeLessThan(300);
      expect(await first.read()).toEqual(applied);

      const second = await setUp({ kafka, api, name: `${name}-2` });
      const stale = await open(second);
      await second.interfere();
      const concurrent = await second.read();
      const status = await submit(stale);
      if (second.error === undefined) expect(status).toBeLessThan(300);
      else await page.locator('form').getByText(second.error).waitFor();
      expect(await second.read(), 'after a concurrent change').toEqual(concurrent);
      expect(pageErrors.splice(0)).toEqual([]);
    });

    const losses = kind === 'oneBroker' ? ['lost-connection', 'bad-gateway'] : [];
    test.each(losses)('a retry after a %s and a restart of the broker is refused once', async (name) => {
      await kafka.admin.createTopics({ [name]: { partitions: 1 } });
      const count = async (): Promise<number> => (await cluster.records(name)).length;
      const button = await open({ path: `topics/${name}`, open: 'Produce record', confirm: 'Produce' });
      await page.route('**/api/**', async (route) => {
        if (!isChange(route.request())) return await route.fallback();
        await route.fetch();
        return await (name === 'bad-gateway'
          ? route.fulfill({ status: 502, json: { message: 'Bad Gateway' } })
          : route.abort());
      });
      await button.press('Enter');
      await page.getByText('may or may not have been applied').waitFor();
      await page.unrouteAll({ behavior: 'ignoreErrors' });
      await cluster.restart(1);
      await expect.poll(() => api('GET', `/topics/${name}`), patiently).toBeDefined();
      expect([await submit(button), await count()]).toEqual([409, 1]);
      await page.getByText('Check the result before you submit').waitFor();
      expect(await submit(button)).toBeLessThan(300);
      expect(await count()).toBe(2);
    });
  },
);
