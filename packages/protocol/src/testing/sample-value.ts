/**
 * Generates seeded sample values for any message and version, for golden, round-trip and fuzz tests. A sample sets only
 * the fields that exist in its version.
 */
import { Chunks, must, SeededRandom, uuidFromBytes } from '@tidelog/base';
import { apis } from '../apis/all.ts';
import { ConditionalAppend } from '../apis/extensions/conditional-append.ts';
import { jobQueueApis } from '../apis/extensions/job-queues.ts';
import * as messages from '../messages.ts';
import { defaultOf } from '../schema/codec.ts';
import { Message } from '../schema/message.ts';
import { planMessage, type FieldPlan, type StructPlan, type ValuePlan } from '../schema/plan.ts';

/** Returns Kafka's messages, then the requests and responses of job queues and the schema registry. */
export function allMessages(): Message[] {
  return [...kafkaMessages(), ...[...jobQueueApis, ConditionalAppend].flatMap((api) => [api.request, api.response])];
}

/** Returns Kafka's messages: requests and responses in API key order, then the data messages. */
export function kafkaMessages(): Message[] {
  const others = Object.values<unknown>(messages).filter((message) => message instanceof Message);
  return [...apis.flatMap((api) => [api.request, api.response]), ...others];
}

export function versionsOf({ versions: { min, max } }: Message): number[] {
  return Array.from({ length: max - min + 1 }, (_, i) => min + i);
}

export function planOf(message: Message, version: number): StructPlan {
  return planMessage(message.name, message.declaration, version).root;
}

/** Returns a sample value for one version of a message. The same seed gives the same value. */
export function sampleValue(message: Message, version: number, seed: number): Record<string, unknown> {
  let hash = seed;
  for (const character of `${message.name} ${version}`)
    hash = (Math.imul(hash, 31) + must(character.codePointAt(0))) | 0;
  return sampleStruct(planOf(message, version), new SeededRandom(hash));
}

function sampleStruct(struct: StructPlan, random: SeededRandom): Record<string, unknown> {
  const value: Record<string, unknown> = {};
  for (const field of struct.fields) {
    if (!field.present || (field.omittable && random.below(4) === 0)) continue;
    value[field.name] = sample(field, random);
  }
  return value;
}

function sample(value: ValuePlan, random: SeededRandom): unknown {
  if (value.nullable && random.below(4) === 0) return null;
  if (value.struct !== undefined) return sampleStruct(value.struct, random);
  const { element } = value;
  if (element !== undefined) return Array.from({ length: random.below(4) }, () => sample(element, random));
  return sampleScalar(value.kind, random);
}

function sampleScalar(kind: ValuePlan['kind'], random: SeededRandom): unknown {
  switch (kind) {
    case 'bool':
      return random.below(2) === 1;
    case 'string':
      return sampleString(random);
    case 'uuid':
      return uuidFromBytes(random.bytes(16));
    case 'bytes':
      return random.bytes(sampleLength(random));
    case 'records':
      return Chunks.of(random.bytes(sampleLength(random)), random.bytes(3));
    case 'float64':
      return random.next() * 1e6;
    default:
      return sampleInteger(kind, random);
  }
}

function sampleString(random: SeededRandom): string {
  const words = [
    '',
    'a',
    'orders',
    'größe',
    '数据',
    '🦀',
    'x'.repeat(11),
    'y'.repeat(43),
    'é'.repeat(60),
    'z'.repeat(200),
  ];
  return must(words[random.below(words.length)]);
}

function sampleLength(random: SeededRandom): number {
  return random.below(20) === 0 ? 2000 : random.below(140);
}

function sampleInteger(kind: ValuePlan['kind'], random: SeededRandom): number {
  if (kind === 'int64') return sampleInt64(random);
  const bits = Number(/\d+$/.exec(kind)?.[0]);
  const low = kind.startsWith('u') ? 0 : -(2 ** (bits - 1));
  const high = low + 2 ** bits - 1;
  return must([low, high, 0, 1, Math.floor(low + random.next() * (high - low)), random.below(100)][random.below(6)]);
}

function sampleInt64(random: SeededRandom): number {
  const large = Math.floor(random.next() * Number.MAX_SAFE_INTEGER);
  const some = [0, -1, -2, 2 ** 31, -(2 ** 31) - 1, 2 ** 32, large, -large, Number.MAX_SAFE_INTEGER, 1_700_000_000_000];
  return must(some[random.below(some.length)]);
}

/** Returns the value that decoding is expected to produce: omitted fields are filled in with their defaults. */
export function completed(struct: StructPlan, value: Record<string, unknown>): Record<string, unknown> {
  const out: Record<string, unknown> = {};
  for (const field of struct.fields) {
    const given = value[field.name];
    out[field.name] = given === undefined ? defaultOf(field) : completedField(field, given);
  }
  return out;
}

function completedField(field: FieldPlan, given: unknown): unknown {
  const struct = field.struct ?? field.element?.struct;
  if (given === null || struct === undefined) return given;
  if (!Array.isArray(given)) return completed(struct, given as Record<string, unknown>);
  return given.map((element) => completed(struct, element as Record<string, unknown>));
}

/** Replaces bytes with hex strings, so that values compare equal regardless of how their bytes are chunked. */
export function plain(value: unknown): unknown {
  if (value instanceof Chunks) return `bytes ${value.toBuffer().toString('hex')}`;
  if (Buffer.isBuffer(value)) return `bytes ${value.toString('hex')}`;
  if (Array.isArray(value)) return value.map(plain);
  if (value === null || typeof value !== 'object') return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, plain(field)]));
}
