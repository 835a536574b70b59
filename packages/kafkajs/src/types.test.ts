/**
 * Type compatibility tests. These functions compile only if this package's outputs are assignable to kafkajs's types,
 * and kafkajs's input types are assignable to this package's.
 */
import type * as kafkajs from 'kafkajs';
import { expect, test } from 'vitest';
import * as ours from './index.ts';

const given = {
  // oxlint-disable-next-line typescript/no-unsafe-enum-assignment
  everything: (all: typeof ours): Omit<typeof kafkajs, 'default'> => all,
  transaction: (transaction: ours.Transaction): kafkajs.Transaction => transaction,
  message: (message: ours.EachMessagePayload): kafkajs.EachMessagePayload => message,
  batch: (batch: ours.EachBatchPayload): kafkajs.EachBatchPayload => batch,
};
const taken = {
  config: (config: kafkajs.KafkaConfig): ours.KafkaConfig => config,
  producer: (config: kafkajs.ProducerConfig): ours.ProducerConfig => config,
  // Custom assigners get only a subset of kafkajs's Cluster.
  consumer: (config: Omit<kafkajs.ConsumerConfig, 'partitionAssigners'>): ours.ConsumerConfig => config,
  run: (config: kafkajs.ConsumerRunConfig): ours.ConsumerRunConfig => config,
  batch: (batch: kafkajs.ProducerBatch): ours.ProducerBatch => batch,
};

test('exports every runtime name that kafkajs exports', async () => {
  const { default: theirs } = await import('kafkajs');
  expect(Object.keys(ours)).toEqual(expect.arrayContaining(Object.keys(theirs)));
  expect(Object.keys({ ...given, ...taken })).not.toHaveLength(0);
});
