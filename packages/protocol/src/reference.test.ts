/** Compares every message declaration with Apache Kafka's JSON definitions, by version and field. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { allMessages, versionsOf } from './testing/sample-value.ts';
import { compareWithReference, declaredLines, type ReferenceMessage } from './testing/reference-messages.ts';

const directory = referenceDirectory();
if (directory === undefined) {
  console.log('skipping the comparison with Kafka: set TIDELOG_KAFKA_MESSAGES to its message definitions');
  if (process.env['CI'] === 'true')
    throw new Error('TIDELOG_KAFKA_MESSAGES must point to the Kafka message definitions');
}

test.skipIf(directory === undefined)('every message declaration matches its Kafka definition', () => {
  const reference = readReference(directory as string);
  const messages = allMessages();
  const differences = messages.flatMap((message) => compareWithReference(message, reference.get(message.name)));
  const declared = new Set(messages.map(({ name }) => name));
  const undeclared = [...reference.keys()].filter((name) => !declared.has(name));
  const versions = messages.flatMap((message) => versionsOf(message).map((version) => declaredLines(message, version)));
  const figures = { messages: messages.length, versions: versions.length, fields: versions.flat().length };
  console.log(JSON.stringify({ reference: figures, differences: differences.length, undeclared: undeclared.length }));
  expect(differences).toEqual([]);
  expect(undeclared).toEqual([]);
});

test.skipIf(directory === undefined)('the comparison detects a mismatched declaration', () => {
  const reference = readReference(directory as string);
  const [request, response] = allMessages() as [never, never];
  expect(compareWithReference(request, reference.get('ProduceResponse'))).not.toEqual([]);
  expect(compareWithReference(response, reference.get('ProduceResponse'))).toEqual([]);
});

test.skipIf(directory === undefined)('the record types of coordinator keys and values match those of Kafka', () => {
  const reference = readReference(directory as string);
  const wrong = allMessages().filter(({ name, recordType }) => {
    const key = reference.get(name)?.apiKey;
    return recordType !== undefined ? recordType !== key : key !== undefined && !/(Request|Response)$/.test(name);
  });
  expect(wrong.map(({ name }) => name)).toEqual([]);
});

/** Returns the directory with Kafka's message definitions, or undefined if it does not exist. */
function referenceDirectory(): string | undefined {
  const besideTheRepository = resolve(import.meta.dirname, '../../../../shared/reference/kafka-messages');
  const directory = process.env['TIDELOG_KAFKA_MESSAGES'] ?? besideTheRepository;
  return existsSync(directory) ? directory : undefined;
}

/** The formats of Kafka's remote log metadata topic and of Kafka Streams' assignor, which Tidelog never reads. */
const unusedFormats = /^(RemoteLogSegmentMetadata|RemotePartitionDeleteMetadata|SubscriptionInfoData)/;

/** Reads Kafka's definitions, except for removed APIs, unused formats and metadata records, which are protobuf here. */
function readReference(from: string): Map<string, ReferenceMessage> {
  const paths = globSync(`${from}/*/*.json`).filter((path) => !path.includes('/metadata/'));
  const messages = paths.map((path) => {
    const message = JSON.parse(readFileSync(path, 'utf8')) as ReferenceMessage;
    if (message.name !== basename(path, '.json'))
      throw new Error(`${path} defines the unexpected message ${message.name}`);
    return message;
  });
  return new Map(
    messages
      .filter(({ name, validVersions }) => validVersions !== 'none' && !unusedFormats.test(name))
      .map((m) => [m.name, m]),
  );
}
