/** Reads the Prometheus metrics of a Tidelog broker. */
import { setTimeout as sleep } from 'node:timers/promises';
import { sumOf } from './statistics.ts';

export async function fetchMetrics(httpPort: number): Promise<string> {
  const deadline = performance.now() + 10_000;
  for (;;) {
    // Retry connection failures, because the HTTP listener starts after the broker is ready.
    const response = await fetch(`http://127.0.0.1:${httpPort}/metrics`).catch(() => undefined);
    if (response?.ok === true) return await response.text();
    if (performance.now() > deadline) throw new Error(`no metrics endpoint on port ${httpPort} after 10 seconds`);
    await sleep(50);
  }
}

/** Returns a metric's value, summed over all labels. */
export async function scrape(httpPort: number, name: string): Promise<number> {
  const text = await fetchMetrics(httpPort);
  const lines = text.split('\n').filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `));
  if (lines.length === 0) throw new Error(`metric ${name} not found`);
  return sumOf(lines.map((line) => Number(line.slice(line.lastIndexOf(' ') + 1))));
}
