/** Runs generated programs with kafkajs and with the drop-in, and compares what they observe. */
import { modelSeeds, SeededRandom } from '@tidelog/base';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { adminProgram, runAdminProgram } from './admin-programs.ts';
import { consumerProgram } from './consumer-programs.ts';
import { ConsumerRun } from './consumer-run.ts';
import { createFixture, libraries, topicNames, visibleOffsets, type Fixture } from './topics.ts';

let fixture: Fixture;
beforeAll(async () => {
  vi.stubEnv('KAFKAJS_NO_PARTITIONER_WARNING', '1');
  fixture = await createFixture();
});
afterAll(() => fixture[Symbol.asyncDispose]());

const runsOf = (name: string) => ({
  kafkajs: { library: libraries.kafkajs, name: `${name}-kafkajs` },
  dropIn: { library: libraries.dropIn, name: `${name}-drop-in` },
});

test.each(topicNames)('the topic %s has the expected messages', async (topic) => {
  const offsets = (await fixture.cluster.records(topic)).map(({ offset }) => offset);
  expect(offsets).toEqual(visibleOffsets[topic].flat());
});

test.concurrent.for(modelSeeds(120))('consumer program %i', { timeout: 180_000 }, async (seed, { expect }) => {
  const program = consumerProgram(new SeededRandom(seed));
  const { kafkajs, dropIn } = runsOf(`consumer-${seed}`);
  const [actual, expected] = await Promise.all([
    new ConsumerRun(fixture, program, dropIn).run(),
    program.hasFaults ? undefined : new ConsumerRun(fixture, program, kafkajs).run(),
  ]);
  const description = JSON.stringify(program);
  expect(actual.violations, description).toEqual([]);
  if (expected === undefined) return;
  // The drop-in also commits processed messages periodically, so its offset can be ahead.
  const readCommits = actual.readCommits.map((offset, index) => {
    return program.handler === 'eachMessage' ? Math.min(offset, expected.readCommits[index] ?? offset) : offset;
  });
  expect({ ...actual, readCommits }, description).toEqual(expected);
});

test.concurrent.for(modelSeeds(30))('admin program %i', { timeout: 180_000 }, async (seed, { expect }) => {
  const program = adminProgram(new SeededRandom(seed));
  const { kafkajs, dropIn } = runsOf(`admin-${seed}`);
  const [actual, expected] = await Promise.all([dropIn, kafkajs].map((run) => runAdminProgram(fixture, program, run)));
  expect(actual).toEqual(expected);
});
