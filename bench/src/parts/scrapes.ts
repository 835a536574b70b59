/** Measures the cost of a metrics scrape on a broker with 10,000 partitions and 1,000 groups. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ScrapedNode, ScrapedNodeUsage } from '../programs/scraped-node.ts';
import { atMost, figureOf, type Figure } from '../support/figure.ts';
import { Forked } from '../support/forked.ts';
import type { Part } from '../support/part.ts';

const scrapesPerRound = 5;
const everybodysNames = 'kafka,kafka-exporter,kminion,kafka-lag-exporter';

export const scrapes: Part = {
  name: 'scrapes',
  about: 'metrics scrape with 10,000 partitions and 1,000 groups: CPU time and event loop stall',
  async run({ rounds }) {
    const figures: Figure[] = [];
    for (const names of ['kafka', everybodysNames]) figures.push(...(await measure(names, rounds)));
    return figures;
  },
};

async function measure(names: string, rounds: number): Promise<Figure[]> {
  using node = new Forked('scraped-node.ts', [`prometheus.names=${names}`]);
  const { httpPort } = await node.next<ScrapedNode>();
  const scrape = async (): Promise<number> => {
    const response = await fetch(`http://127.0.0.1:${httpPort}/metrics`);
    return (await response.arrayBuffer()).byteLength;
  };
  await waitFor(scrape);
  const cpu: number[] = [];
  const turns: number[] = [];
  let bytes = 0;
  for (let round = 0; round < rounds; round++) {
    await node.ask({ watches: false });
    for (let i = 0; i < scrapesPerRound; i++) bytes = await scrape();
    cpu.push((await node.ask<ScrapedNodeUsage>({ watches: true })).cpuMs / scrapesPerRound);
    for (let i = 0; i < scrapesPerRound; i++) await scrape();
    turns.push((await node.ask<ScrapedNodeUsage>({ watches: false })).longestTurnMs);
    await sleep(2000);
  }
  const part = 'scrapes';
  const which = names === everybodysNames ? 'Kafka and exporter names' : 'Kafka names';
  return [
    figureOf({
      part,
      name: `${which}: CPU time`,
      unit: 'ms',
      values: cpu,
      goals: atMost(names === 'kafka' ? 500 : 1500),
    }),
    figureOf({ part, name: `${which}: longest event loop iteration`, unit: 'ms', values: turns, goals: atMost(20) }),
    figureOf({ part, name: `${which}: size`, unit: 'MiB', values: [bytes / (1 << 20)] }),
  ];
}

/** Waits for the HTTP listener, which opens after the node is ready, and warms it up with five scrapes. */
async function waitFor(scrape: () => Promise<number>): Promise<void> {
  for (let done = 0; done < 5;) {
    const isThere = await scrape().then(
      () => true,
      () => false,
    );
    if (isThere) done++;
    else await sleep(50);
  }
}
