import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { decodeRecord, encodeRecord, MetadataRecordError, supportedMetadataLevel } from './record-codec.ts';
import encoded from './testdata/encoded-records.json' with { type: 'json' };
import { bareRecords, edgeCaseRecords, fullRecords, sampleUuid } from './testing/sample-records.ts';

// encoded-records.json holds the bytes that earlier versions wrote for the sample records. Add entries for new samples,
// but never change existing ones: they guarantee that stored data loads and that older nodes can read new data.
const fullHex: Readonly<Record<string, string>> = encoded.fullRecords;
const samples = [
  ...Object.values(fullRecords).map((record) => ({ record, hex: fullHex[record.type] })),
  ...bareRecords.map((record, index) => ({ record, hex: encoded.bareRecords[index] })),
  ...edgeCaseRecords.map((record, index) => ({ record, hex: encoded.edgeCaseRecords[index] })),
];

describe('compatibility with earlier versions', () => {
  test.each(samples)('the stored bytes of sample %# ($record.type) decode to the same record', ({ record, hex }) => {
    expect(decodeRecord(Buffer.from(hex ?? '', 'hex'))).toStrictEqual(record);
  });

  test.each(samples)('sample %# ($record.type) encodes to the stored bytes', ({ record, hex }) => {
    expect(encodeRecord(record).toString('hex')).toBe(hex);
  });
});

test('the codec works when Node forbids code generation from strings', () => {
  const script = `
    import { decodeRecord, encodeRecord } from '${new URL('record-codec.ts', import.meta.url).href}';
    process.stdout.write(decodeRecord(encodeRecord({ type: 'clearElr', topicName: 'orders' })).topicName);`;
  const flags = ['--disallow-code-generation-from-strings', '--conditions=source', '--input-type=module', '-e', script];
  expect(execFileSync(process.execPath, flags, { encoding: 'utf8' })).toBe('orders');
});

test('a string with an unpaired surrogate does not make its record undecodable', () => {
  expect(decodeRecord(encodeRecord({ ...fullRecords.config, value: '\ud800' })).type).toBe('config');
});

test('decoded bytes fields do not share memory with the input buffer', () => {
  const bytes = encodeRecord(fullRecords.userScramCredential);
  const decoded = decodeRecord(bytes);
  bytes.fill(0);
  expect(decoded).toEqual(fullRecords.userScramCredential);
});

test('an invalid enum value is corrupt, unless the record requires a newer metadata.version', () => {
  const record = { ...fullRecords.partition, leaderRecoveryState: 2 as never };
  expect(() => decodeRecord(encodeRecord(record))).toThrow(expect.objectContaining({ code: 'corrupt' }));
  const newer = encodeRecord({ ...record, requiredLevel: supportedMetadataLevel + 1 });
  expect(() => decodeRecord(newer)).toThrow(expect.objectContaining({ code: 'upgradeRequired' }));
});

test('the UUID cache distinguishes UUIDs that end with the same byte', () => {
  for (const topicId of ['kQ3vPzG2TyGGnY0-7cXJAg', 'b8tRS7h4TJ2Vt43Dp85vAg', 'kQ3vPzG2TyGGnY0-7cXJAg']) {
    expect(decodeRecord(encodeRecord({ type: 'removeTopic', topicId }))).toEqual({ type: 'removeTopic', topicId });
  }
});

test('a failed encode does not affect the next record', () => {
  const { topic } = fullRecords;
  expect(() => encodeRecord({ ...topic, topicId: 'no id' })).toThrow('is not a UUID');
  expect(decodeRecord(encodeRecord(topic))).toEqual(topic);
});

test('a change record distinguishes an absent list from an empty list', () => {
  const change = { type: 'partitionChange', topicId: sampleUuid, partitionId: 0 } as const;
  expect(decodeRecord(encodeRecord({ ...change, isr: [] }))).toEqual({ ...change, isr: [] });
  expect(decodeRecord(encodeRecord(change))).not.toHaveProperty('isr');
});

test('unknown fields in a record, a nested message and the envelope survive a round trip', () => {
  const unknown = Buffer.from([0xf8, 0x07, 0x2a]); // field 127, varint 42
  const endPoint = { name: 'a', host: 'b', port: 1, securityProtocol: 0, unknownFields: unknown };
  const record = {
    ...fullRecords.registerController,
    endPoints: [endPoint],
    unknownFields: unknown,
    unknownEnvelopeFields: Buffer.from([0x28, 0x01]), // field 5, varint 1
  };
  const bytes = encodeRecord(record);
  const decoded = decodeRecord(bytes);
  expect(decoded).toEqual(record);
  expect(encodeRecord(decoded)).toEqual(bytes);
});

test('a record of an unknown type survives a round trip', () => {
  const bytes = Buffer.from([0xa2, 0x06, 0x03, 0x08, 0x96, 0x01]); // field 100: a message of three bytes
  const decoded = decodeRecord(bytes);
  expect(decoded).toEqual({ type: 'unknown', fieldNumber: 100, bytes: Buffer.from([0x08, 0x96, 0x01]) });
  expect(encodeRecord(decoded)).toEqual(bytes);
});

test('a record of any type is rejected if it requires a newer metadata.version', () => {
  const newer = supportedMetadataLevel + 1;
  for (const record of [
    { ...fullRecords.topic, requiredLevel: newer },
    { type: 'unknown', fieldNumber: 100, bytes: Buffer.alloc(0), requiredLevel: newer } as const,
  ]) {
    const bytes = encodeRecord(record);
    expect(() => decodeRecord(bytes)).toThrow(/Upgrade Tidelog/);
    expect(decodeRecord(bytes, newer)).toEqual(record);
  }
  expect(decodeRecord(encodeRecord({ ...fullRecords.topic, requiredLevel: 30 }))).toHaveProperty('requiredLevel', 30);
});

test('decoding a truncated record throws no error other than MetadataRecordError', () => {
  let rejected = 0;
  for (const record of Object.values(fullRecords)) {
    const bytes = encodeRecord(record);
    for (let length = 1; length < bytes.length; length++) {
      try {
        decodeRecord(bytes.subarray(0, length));
      } catch (error) {
        expect(error).toBeInstanceOf(MetadataRecordError);
        rejected++;
      }
    }
  }
  expect(rejected).toBeGreaterThan(100);
});

test('encoding rejects invalid UUIDs and out-of-range integers', () => {
  expect(() => encodeRecord({ ...fullRecords.topic, topicId: 'short' })).toThrow(/not a UUID/);
  expect(() => encodeRecord({ ...fullRecords.unregisterBroker, brokerEpoch: 2 ** 53 })).toThrow(/not a safe integer/);
  expect(() => encodeRecord({ ...fullRecords.unregisterBroker, brokerId: 1.5 })).toThrow(/not an int32/);
});
