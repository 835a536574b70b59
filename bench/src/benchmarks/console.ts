/** Measures the web console in Chromium, on a cluster with 10,000 topics and 1,000 groups. */
import { resolve } from 'node:path';
import { findChromium } from '@tidelog/harness';
import { chromium, type Browser, type Page } from 'playwright-core';
import { buildConsole } from '../../../scripts/console.ts';
import type { ConsoleNode } from '../programs/console-node.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { ChildProgram } from '../support/child-program.ts';
import { atMost, resultOf, type BenchmarkResult } from '../support/result.ts';

const name = 'console';
const builtPage = resolve(import.meta.dirname, '../../../packages/console/dist/page');

export const consolePage: Benchmark = {
  name,
  description: 'web console with 10,000 topics and 1,000 groups: page load, search and scrolling',
  async run({ rounds, skip }) {
    const program = findChromium();
    if (typeof program !== 'string') {
      skip(`${name}: ${program.missing}`);
      return [];
    }
    await buildConsole(builtPage);
    using node = new ChildProgram('console-node.ts');
    const { address } = await node.next<ConsoleNode>();
    const browser = await chromium.launch({ executablePath: program, args: ['--disable-background-networking'] });
    try {
      return await measure(browser, address, rounds);
    } finally {
      await browser.close();
    }
  },
};

async function measure(browser: Browser, address: string, rounds: number): Promise<BenchmarkResult[]> {
  const values = { load: [] as number[], topics: [] as number[], search: [] as number[], frames: [] as number[] };
  // Round -1 warms up the broker's admin API and is not recorded.
  for (let round = -1; round < rounds; round++) {
    // A new browser context has an empty cache, so every asset is loaded again.
    const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
    const page = await context.newPage();
    const load = await timed(async () => {
      await page.goto(address);
      await page.getByText('partitions are in sync').waitFor();
    });
    const topics = await timed(async () => {
      await page.getByRole('link', { name: 'Topics' }).click();
      await page.getByRole('link', { name: 'team-0.events-0', exact: true }).waitFor();
    });
    const frame = await cpuOfFrame(page);
    const search = await timed(async () => {
      await page.getByLabel('Search topics').fill('events-9999');
      await page.getByRole('link', { name: 'team-39.events-9999' }).waitFor();
    });
    await context.close();
    if (round < 0) continue;
    values.load.push(load);
    values.topics.push(topics);
    values.search.push(search);
    values.frames.push(frame);
  }
  const toResult = (what: string, of: readonly number[], most: number): BenchmarkResult =>
    resultOf({ part: name, name: what, unit: 'ms', values: of, goals: atMost(most) });
  return [
    toResult('first load until cluster health is shown', values.load, 1000),
    toResult('navigation to the topic list', values.topics, 1000),
    toResult('topic search', values.search, 200),
    toResult('CPU time per frame while scrolling', values.frames, 16),
  ];
}

async function timed(act: () => Promise<void>): Promise<number> {
  const startedAt = performance.now();
  await act();
  return performance.now() - startedAt;
}

const scrollForMs = 6000;

/** Returns the page's CPU milliseconds per frame while scrolling. Scrolls for long enough to include a list refresh. */
async function cpuOfFrame(page: Page): Promise<number> {
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const busyMs = async (): Promise<number> => {
    const { metrics } = await session.send('Performance.getMetrics');
    return 1000 * (metrics.find((metric) => metric.name === 'TaskDuration')?.value ?? 0);
  };
  const before = await busyMs();
  const frames = await page.evaluate<number>(`new Promise((resolve) => {
    let frames = 0;
    const until = performance.now() + ${scrollForMs};
    const step = (now) => {
      frames++;
      window.scrollBy(0, 120);
      if (now < until) requestAnimationFrame(step);
      else resolve(frames);
    };
    requestAnimationFrame(step);
  })`);
  return ((await busyMs()) - before) / frames;
}
