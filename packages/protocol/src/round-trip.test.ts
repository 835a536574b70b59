/** Tests that every version of every message round-trips, and that the compiled and closure codecs agree. */
import { Chunks, must, runSteps } from '@tidelog/base';
import { expect, test } from 'vitest';
import { Metadata } from './apis/metadata.ts';
import { closureCodec } from './schema/closure-codec.ts';
import type { Codec } from './schema/codec.ts';
import { compiledCodec } from './schema/compiled-codec.ts';
import { lazyList } from './schema/lazy-list.ts';
import type { Message } from './schema/message.ts';
import { planMessage } from './schema/plan.ts';
import { Reader } from './schema/reader.ts';
import { releaseWriter, acquireWriter } from './schema/writer.ts';
import { allMessages, completed, plain, planOf, sampleValue, versionsOf } from './testing/sample-value.ts';

const seeds = [1, 2, 3, 4];

function encode(codec: Codec, value: unknown): Chunks {
  const writer = acquireWriter();
  try {
    codec.encode(writer, value);
    return Chunks.of(Buffer.from(writer.finish().toBuffer()));
  } finally {
    releaseWriter(writer);
  }
}

function decode(codec: Codec, bytes: Chunks): unknown {
  return codec.decode(new Reader(bytes, 0, { memoryBudget: Infinity, maxBytes: Infinity }));
}

test('a decoded value has all fields in declaration order and re-encodes to the same bytes', () => {
  let tried = 0;
  for (const message of allMessages()) {
    for (const version of versionsOf(message)) {
      for (const seed of seeds) {
        const value = sampleValue(message, version, seed);
        const bytes = message.encode(value, version);
        const decoded = message.decode(bytes, version) as Record<string, unknown>;
        const expected = completed(planOf(message, version), value);
        const where = `${message.name} v${version} seed ${seed}`;
        expect(plain(decoded), where).toEqual(plain(expected));
        expect(Object.keys(decoded), where).toEqual(Object.keys(message.declaration.fields));
        expect(message.encode(decoded, version).toBuffer().equals(bytes.toBuffer()), where).toBe(true);
        tried++;
      }
    }
  }
  expect(tried).toBeGreaterThan(2000);
});

test('the closure codec and the compiled codec produce the same bytes and values', () => {
  for (const message of allMessages()) {
    for (const version of versionsOf(message)) {
      const plan = planMessage(message.name, message.declaration, version);
      const compiled = compiledCodec(plan);
      const closures = closureCodec(plan);
      for (const seed of seeds) {
        const value = sampleValue(message, version, seed);
        const bytes = encode(compiled, value);
        const where = `${message.name} v${version} seed ${seed}`;
        expect(encode(closures, value).toBuffer().equals(bytes.toBuffer()), where).toBe(true);
        expect(plain(decode(closures, bytes)), where).toEqual(plain(decode(compiled, bytes)));
      }
    }
  }
});

test('encodeInSteps with lazy lists produces the same bytes as encode', () => {
  for (const message of allMessages()) {
    for (const version of versionsOf(message)) {
      for (const seed of seeds) {
        const value = sampleValue(message, version, seed);
        const lazy = Object.entries(value).map(([name, field]) => {
          return [name, Array.isArray(field) ? lazyList(field, (element) => element) : field];
        });
        const whole = message.encode(value, version).toBuffer();
        const where = `${message.name} v${version} seed ${seed}`;
        expect(inSteps(message, Object.fromEntries(lazy), version).equals(whole), where).toBe(true);
      }
    }
  }
});

test('encodeInSteps yields after each element and tolerates other encodes in between', () => {
  const topics = Array.from({ length: 3000 }, (_, i) => ({ name: `${i}`.padStart(200, 'x') }));
  const value = { topics: lazyList(topics, (topic) => topic), allowAutoTopicCreation: true };
  const whole = Metadata.request.encode(value, 12).toBuffer();
  const encoding = Metadata.request.encodeInSteps(value, 12);
  let steps = 0;
  let next = encoding.next();
  for (let before = 0; next.done !== true; next = encoding.next()) {
    expect(next.value - before).toBeLessThan(250);
    before = next.value;
    steps++;
    Metadata.request.encode({ topics: [{ name: 'another' }] }, 12);
  }
  expect(steps).toBe(3000);
  expect(next.value.toBuffer().equals(whole)).toBe(true);
});

test('decodeInSteps produces the same value as decode', () => {
  for (const message of allMessages()) {
    for (const version of versionsOf(message)) {
      const bytes = message.encode(sampleValue(message, version, 7), version);
      const stepped = runSteps(message.decodeInSteps(bytes, version));
      expect(plain(stepped), `${message.name} v${version}`).toEqual(plain(message.decode(bytes, version)));
    }
  }
});

test('decodeInSteps yields after each element and rejects a truncated message', () => {
  const topics = Array.from({ length: 300 }, (_, i) => ({ name: `topic-${i}` }));
  const bytes = Metadata.request.encode({ topics }, 12);
  expect([...Metadata.request.decodeInSteps(bytes, 12)]).toHaveLength(300);
  const truncated = Chunks.of(bytes.toBuffer().subarray(0, -20));
  expect(() => runSteps(Metadata.request.decodeInSteps(truncated, 12))).toThrow('MetadataRequest v12');
});

function inSteps(message: Message, value: unknown, version: number): Buffer {
  const encoding = message.encodeInSteps(value, version);
  for (let next = encoding.next(); ; next = encoding.next()) if (next.done === true) return next.value.toBuffer();
}

test('a message decodes to the same value in any chunking', () => {
  for (const message of allMessages()) {
    const version = message.versions.max;
    const whole = message.encode(sampleValue(message, version, 7), version).toBuffer();
    const expected = plain(message.decode(Chunks.of(whole), version));
    for (const size of [1, 2, 3, 7, 64]) {
      const pieces: Buffer[] = [];
      for (let at = 0; at < whole.length; at += size) pieces.push(whole.subarray(at, at + size), Buffer.alloc(0));
      const { value, end } = message.decodePrefix(Chunks.from(pieces), version);
      expect(plain(value), `${message.name} in pieces of ${size}`).toEqual(expected);
      expect(end).toBe(whole.length);
    }
  }
});

test('decodePrefix reads a message at an offset and ignores the bytes after it', () => {
  const message = must(allMessages().find(({ name }) => name === 'MetadataRequest'));
  const bytes = message.encode(sampleValue(message, 12, 3), 12).toBuffer();
  const framed = Chunks.of(Buffer.alloc(9), bytes, Buffer.from('behind'));
  const { value, end } = message.decodePrefix(framed, 12, 9);
  expect(plain(value)).toEqual(plain(message.decode(Chunks.of(bytes), 12)));
  expect(end).toBe(9 + bytes.length);
});
