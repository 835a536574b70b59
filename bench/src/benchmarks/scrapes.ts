/** Measures the cost of a metrics scrape on a broker with 10,000 partitions and 1,000 groups. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ScrapedNode, ScrapedNodeUsage } from '../programs/scraped-node.ts';
import type { Benchmark } from '../support/benchmark.ts';
import { ChildProgram } from '../support/child-program.ts';
import { atMost, resultOf, type BenchmarkResult } from '../support/result.ts';

const scrapesPerRound = 5;
const allNames = 'kafka,kafka-exporter,kminion,kafka-lag-exporter';

export const scrapes: Benchmark = {
  name: 'scrapes',
  description: 'metrics scrape with 10,000 partitions and 1,000 groups: CPU time and event loop stall',
  async run({ rounds }) {
    const results: BenchmarkResult[] = [];
    for (const names of ['kafka', allNames]) results.push(...(await measure(names, rounds)));
    return results;
  },
};

async function measure(names: string, rounds: number): Promise<BenchmarkResult[]> {
  using node = new ChildProgram('scraped-node.ts', [`prometheus.names=${names}`]);
  const { httpPort } = await node.next<ScrapedNode>();
  const scrape = async (): Promise<number> => {
    const response = await fetch(`http://127.0.0.1:${httpPort}/metrics`);
    return (await response.arrayBuffer()).byteLength;
  };
  await waitFor(scrape);
  const cpu: number[] = [];
  const iterations: number[] = [];
  let bytes = 0;
  for (let round = 0; round < rounds; round++) {
    await node.run({ watches: false });
    for (let i = 0; i < scrapesPerRound; i++) bytes = await scrape();
    cpu.push((await node.run<ScrapedNodeUsage>({ watches: true })).cpuMs / scrapesPerRound);
    for (let i = 0; i < scrapesPerRound; i++) await scrape();
    iterations.push((await node.run<ScrapedNodeUsage>({ watches: false })).longestIterationMs);
    await sleep(2000);
  }
  const part = 'scrapes';
  const which = names === allNames ? 'Kafka and exporter names' : 'Kafka names';
  return [
    resultOf({
      part,
      name: `${which}: CPU time`,
      unit: 'ms',
      values: cpu,
      goals: atMost(100),
    }),
    resultOf({
      part,
      name: `${which}: longest event loop iteration`,
      unit: 'ms',
      values: iterations,
      goals: atMost(20),
    }),
    resultOf({ part, name: `${which}: size`, unit: 'MiB', values: [bytes / (1 << 20)] }),
  ];
}

/** Waits for the HTTP listener, which opens after the node is ready, and warms it up with five scrapes. */
async function waitFor(scrape: () => Promise<number>): Promise<void> {
  for (let done = 0; done < 5;) {
    const isUp = await scrape().then(
      () => true,
      () => false,
    );
    if (isUp) done++;
    else await sleep(50);
  }
}
