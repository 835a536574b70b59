import { expect, test } from 'vitest';
import { warmUp } from './warm-up.ts';

const tidelog = { name: 'Tidelog', pids: [1] };
const kafka = { name: 'Apache Kafka', pids: [2] };

/** Each run takes 5 seconds and 100 seconds of CPU time. `jitPercent` is the compilers' part of it in Kafka's runs. */
async function simulate(systems: (typeof kafka)[], jitPercent: (run: number) => number, scale = 1) {
  const runs = { tidelog: 0, kafka: 0 };
  let jit = 0;
  const probes = {
    now: () => 5000 * (runs.tidelog + runs.kafka),
    cpuSeconds: () => 100 * runs.kafka,
    jitSeconds: () => jit,
  };
  const run = (system: typeof kafka): Promise<void> => {
    if (system === kafka) jit += jitPercent(runs.kafka++);
    else runs.tidelog++;
    return Promise.resolve();
  };
  const context = { scaled: (count: number) => Math.ceil(count * scale), note: () => undefined };
  return { share: await warmUp(systems, context, run, probes), ...runs };
}

test("ends after the first step in which compilation takes less than 5% of Kafka's CPU time", async () => {
  const percents = [50, 30, 2, 10, 5, 3];
  expect(await simulate([tidelog, kafka], (run) => percents[run] ?? 0)).toEqual({ share: 0.04, tidelog: 6, kafka: 6 });
});

test('returns the share that was reached if the compilers do not settle', async () => {
  expect(await simulate([tidelog, kafka], () => 20)).toEqual({ share: 0.2, tidelog: 8, kafka: 120 });
});

test('--scale shortens the warm-up', async () => {
  expect(await simulate([tidelog, kafka], () => 20, 0.01)).toEqual({ share: 0.2, tidelog: 1, kafka: 1 });
});

test('runs one step without Kafka', async () => {
  expect(await simulate([tidelog], () => 0)).toEqual({ share: undefined, tidelog: 2, kafka: 0 });
});
