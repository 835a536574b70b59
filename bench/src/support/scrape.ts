/** Scrapes a Tidelog broker and returns a metric's value, summed over all labels. */
import { setTimeout as sleep } from 'node:timers/promises';

export async function scrape(httpPort: number, name: string): Promise<number> {
  const deadline = performance.now() + 10_000;
  for (;;) {
    // Retry connection failures, because the HTTP listener starts after the broker is ready.
    const response = await fetch(`http://127.0.0.1:${httpPort}/metrics`).catch(() => undefined);
    if (response?.ok === true) return sumOf(await response.text(), name);
    if (performance.now() > deadline) throw new Error(`no metrics endpoint on port ${httpPort} after 10 seconds`);
    await sleep(50);
  }
}

function sumOf(text: string, name: string): number {
  const lines = text.split('\n').filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `));
  if (lines.length === 0) throw new Error(`metric ${name} not found`);
  return lines.reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' ') + 1)), 0);
}
