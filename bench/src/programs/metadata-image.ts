/**
 * Microbenchmark that creates 10,000 topics one at a time, each with its own delta and image. The cost of adding a
 * topic must not depend on the number of existing topics. Prints one line of JSON with times in microseconds (best of
 * five rounds) and the ratio of the cost with 10,000 existing topics to that with 100.
 *
 *    node --conditions=source bench/src/programs/metadata-image.ts
 */
import { randomUuid, SeededRandom } from '@tidelog/core';
import { deltaFromEmpty, emptyMetadataImage, MetadataDelta, newPartition, type MetadataImage } from '@tidelog/metadata';

const random = new SeededRandom(1);

function withOneMore(image: MetadataImage): MetadataImage {
  const topicId = randomUuid(random);
  const delta = new MetadataDelta(image);
  delta.replay({ type: 'topic', name: `topic-${image.topics.size}`, topicId });
  delta.replay(newPartition({ topicId, partitionId: 0, replicas: [1, 2, 3] }));
  return delta.apply({ offset: image.offset + 2, epoch: 1 });
}

function grown(image: MetadataImage, count: number): MetadataImage {
  let grown = image;
  for (let i = 0; i < count; i++) grown = withOneMore(grown);
  return grown;
}

/** Returns the microseconds per unit of work in the best of five rounds. */
function microseconds(units: number, run: () => unknown): number {
  let best = Infinity;
  for (let round = 0; round < 5; round++) {
    const start = process.hrtime.bigint();
    run();
    best = Math.min(best, Number(process.hrtime.bigint() - start) / 1000 / units);
  }
  return Math.round(best * 100) / 100;
}

const few = grown(emptyMetadataImage, 100);
const many = grown(few, 9_900);
const names = Array.from({ length: 10_000 }, (_, n) => `topic-${n}`);
const onFew = microseconds(1000, () => grown(few, 1000));
const onMany = microseconds(1000, () => grown(many, 1000));
console.log(
  JSON.stringify({
    bench: 'metadata-image',
    createOn100: onFew,
    createOn10000: onMany,
    ratio: Math.round((onMany / onFew) * 100) / 100,
    create10000OneByOne: microseconds(1, () => grown(emptyMetadataImage, 10_000)),
    load10000AsSnapshot: microseconds(1, () => deltaFromEmpty(many).apply(many)),
    lookupByName: microseconds(10_000, () => names.filter((name) => many.topics.get(name) === undefined)),
  }),
);
