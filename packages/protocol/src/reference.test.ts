/** Compares every message declaration with the digests of Apache Kafka's definitions in testdata/kafka-facts.json. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { apis, Produce } from './index.ts';
import { compareWithFacts, type MessageFacts } from './testing/reference-messages.ts';
import { kafkaMessages } from './testing/sample-value.ts';

const text = readFileSync(new URL('testdata/kafka-facts.json', import.meta.url), 'utf8');
const kafka = (JSON.parse(text) as { messages: Record<string, MessageFacts> }).messages;

const unusedFormats = [
  // Kafka's remote log metadata topic, which Tidelog never reads.
  /^(RemoteLogSegmentMetadata|RemotePartitionDeleteMetadata)/,
  // The unsupported APIs and their coordinator records.
  /^(StreamsGroup|GetTelemetrySubscriptions|PushTelemetry)/,
  // The formats that Tidelog encodes without a schema.
  /^(AbortedTxn|ProducerSnapshot|QuorumStateData|ControlRecordTypeSchema|EndTxnMarker)$/,
];

test('every message declaration matches its Kafka definition', () => {
  const differences = kafkaMessages().flatMap((message) => compareWithFacts(message, kafka[message.name]) ?? []);
  expect(differences, 'See "Add an API version" in CONTRIBUTING.md').toEqual([]);
});

test('every Kafka message is either declared or listed as unused, but not both', () => {
  const declared = new Set(kafkaMessages().map(({ name }) => name));
  const wrong = Object.keys(kafka).filter((name) => declared.has(name) === unusedFormats.some((one) => one.test(name)));
  expect(wrong, 'Either export each message from messages.ts, or list it in unusedFormats in this file').toEqual([]);
});

test('the comparison detects a mismatched declaration', () => {
  expect(compareWithFacts(Produce.request, kafka['ProduceResponse'])).toContain('ProduceRequest differs');
  expect(compareWithFacts(Produce.response, kafka['ProduceResponse'])).toBeUndefined();
});

test("API keys and the record types of coordinator keys and values match Kafka's", () => {
  for (const message of kafkaMessages()) {
    const api = apis.find(({ request, response }) => message === request || message === response);
    const fix = `Declare ${message.name} with Kafka's ${api === undefined ? 'recordType' : 'key'}`;
    expect(api?.key ?? message.recordType, fix).toBe(kafka[message.name]?.apiKey);
  }
});
