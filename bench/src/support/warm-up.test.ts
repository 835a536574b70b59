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
  await warmUp(systems, { ...context, tidelogMs: 15_000, maxKafkaMs: 100_000 }, run, probes);
  return runs;
}

test("ends after two consecutive steps in which compilation takes less than 5% of Kafka's CPU time", async () => {
  const percents = [50, 30, 2, 2, 2, 10, 5, 3, 1, 1];
  expect(await simulate([tidelog, kafka], (run) => percents[run] ?? 0)).toEqual({ tidelog: 3, kafka: 10 });
});

test('ends at the time limit if the compilers do not settle', async () => {
  expect(await simulate([tidelog, kafka], () => 20)).toEqual({ tidelog: 3, kafka: 20 });
});

test('--scale shortens the warm-up', async () => {
  expect(await simulate([tidelog, kafka], () => 20, 0.01)).toEqual({ tidelog: 1, kafka: 1 });
});

test('warms up Tidelog without Kafka', async () => {
  expect(await simulate([tidelog], () => 0)).toEqual({ tidelog: 3, kafka: 0 });
});
