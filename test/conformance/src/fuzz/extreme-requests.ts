/**
 * Generates valid but extreme requests for every API. They contain arrays at the element limit, duplicate or distinct
 * names, maximum-length strings, boundary numbers, expensive regexes or compression bombs. Each request is determined
 * by the seed and its sequence number, so it can be replayed.
 */
import { Chunks, must, SeededRandom, uuidFromBytes } from '@tidelog/base';
import {
  batchHeaderLength,
  buildBatch,
  codecId,
  compress,
  ConsumerProtocolSubscription,
  readBatchHeader,
  writeBatchHeader,
  writeVarint,
  type Codec,
  type Field,
} from '@tidelog/protocol';
import { requestFrame } from '../support/raw-client.ts';
import { arrayPaths, filling, shapedRequest, type Scalars, type ServedApi } from '../support/attacks/request-shapes.ts';
import { maxElements, type Listener, type User } from './extreme-target.ts';

export interface ExtremeRequest {
  readonly description: string;
  readonly user: User;
  readonly listener: Listener;
  readonly frame: Buffer;
  /** How many connections send the request at the same time. */
  readonly connections: number;
}

export interface ExtremeContext {
  readonly served: Readonly<Record<Listener, readonly ServedApi[]>>;
  readonly topicIds: ReadonlyMap<string, string>;
}

/**
 * Only unprivileged users send these APIs, because a super user could legitimately use them to break or fill the
 * cluster.
 */
const notForAdmin = /^(UnregisterBroker|\w+RaftVoter|UpdateFeatures|\w+Acls|AlterUserScram\w+|DeleteTopics)$/;
/** These APIs are chosen more often, because their requests have the most ways to be expensive. */
const frequent = /^(Produce|JoinGroup|ConsumerGroupHeartbeat|ListTransactions)$/;
const mebibyte = 1024 * 1024;
const patterns = [
  `(?i)${'[B-\u{1e942}]'.repeat(680)}`,
  '(?i)[B-\u{1e942}]',
  '(){1000}'.repeat(100),
  '.?'.repeat(990),
  '.*a.{990}',
  `(?i)${'\\W'.repeat(2000)}`,
  `(?i)${'\\p{Lu}'.repeat(24)}`,
  '.*',
];

export function extremeRequest(context: ExtremeContext, seed: number, number: number): ExtremeRequest {
  const random = new SeededRandom((Math.imul(seed, 0x9e3779b1) + Math.imul(number, 0x85ebca6b)) >>> 0);
  const listener = random.below(8) === 0 ? 'controllerPort' : 'port';
  const served = context.served[listener];
  const favorites = served.filter(({ api }) => frequent.test(api.name));
  const { api, minVersion, maxVersion } = pick(
    random,
    favorites.length > 0 && random.below(4) === 0 ? favorites : served,
  );
  const version = random.below(2) === 0 ? maxVersion : minVersion + random.below(maxVersion - minVersion + 1);
  const mayBeAdmin = listener === 'port' && !notForAdmin.test(api.name);
  const user = pick<User>(random, ['guest', 'tenant', 'tenant', mayBeAdmin ? 'admin' : 'tenant']);
  const textBytes = pick(random, [0, 0, 0, 120, 249, 32_000]);
  const isBulky = /^(Produce|JoinGroup|SyncGroup|SaslAuthenticate|Envelope)$/.test(api.name) && random.below(3) > 0;
  // Use fewer array elements when strings are long, because long strings also count toward the element limit and an
  // element can contain several.
  const most = Math.floor((maxElements - 2000) / (1 + pick(random, [1, 3]) * (textBytes >> 7)));
  // Sometimes use 9,900 elements. The controller rejects a request with more than 10,000 changes before doing any work,
  // so a slightly smaller request can be more expensive.
  const elements = isBulky ? 4 : Math.min(most, pick(random, [most, most, most, 9900]));
  const lengths = lengthsOf(arrayPaths(api, version), elements, random);
  const scalars = scalarsOf({ context, random, textBytes, isBulky });
  const frame = requestFrame(api, version, shapedRequest(api, version, { lengths, scalars }));
  const connections = frame.length < 4 * mebibyte && random.below(10) === 0 ? 6 : 1;
  const shape = [...lengths].map(([path, length]) => `${path}=${length}`).join(' ');
  const size = `${connections} x ${frame.length} bytes, strings of ${textBytes} bytes`;
  const description = `${api.name} v${version} as ${user} at ${listener}, ${size}, ${shape}`;
  return { description, user, listener, frame, connections };
}

function pick<T>(random: SeededRandom, values: readonly T[]): T {
  return values[random.below(values.length)] as T;
}

/**
 * Distributes `elements` over a request's arrays in one of three ways: all in one array, split between one array and
 * its outermost enclosing array, or spread over all arrays.
 */
function lengthsOf(paths: readonly string[], elements: number, random: SeededRandom): Map<string, number> {
  if (paths.length === 0) return new Map();
  const path = pick(random, paths);
  const lengths = filling(paths, path, elements);
  const [outer = path] = lengths.keys();
  const style = random.below(4);
  if (style === 0 && outer !== path) {
    const inner = Math.min(pick(random, [1, 300]), elements);
    lengths.set(path, inner).set(outer, Math.max(1, Math.floor(elements / (inner + lengths.size - 1))));
  } else if (style === 1) {
    const leaves = paths.filter((one) => !paths.some((other) => other.startsWith(`${one}.`)));
    for (const one of paths) lengths.set(one, leaves.includes(one) ? Math.ceil(elements / leaves.length) : 1);
  }
  return lengths;
}

interface ScalarOptions {
  readonly context: ExtremeContext;
  readonly random: SeededRandom;
  readonly textBytes: number;
  /** True if byte fields are large. The arrays are then short. */
  readonly isBulky: boolean;
}

type Generate = (index: number) => unknown;

/** Chooses one generator for each field, so that all elements of an array are alike. */
function scalarsOf(options: ScalarOptions): Scalars {
  const generators = new Map<Field, Generate>();
  return (name, field, index) => {
    if (!generators.has(field)) generators.set(field, plausible(name, field, options) ?? extreme(field, options));
    return must(generators.get(field))(index);
  };
}

/** Values that usually get a request past validation, by field name. */
const plausibleValues: readonly (readonly [name: RegExp, values: readonly unknown[]])[] = [
  [/^(sessionTimeoutMs|transactionTimeoutMs)$/, [6000]],
  [/^(timeoutMs|maxWaitMs|rebalanceTimeoutMs)$/, [100]],
  [/^acks$/, [1, -1]],
  [/^(replicaId|currentLeaderEpoch|generationId(OrMemberEpoch)?|producerId|producerEpoch)$/, [-1]],
  [/^(memberEpoch|sessionId|keyType|isolationLevel|fetchOffset)$/, [0]],
  [/^sessionEpoch$/, [0, -1]],
  [/^(resourceType|patternType|resourcePatternType)$/, [2, 3, 4]],
  [/^queue$/, ['queue']],
  [/^protocolType$/, ['consumer']],
  [/^memberId$/, ['', 'member']],
  [/^entityType$/, ['user', 'client-id']],
  [/^(numPartitions|replicationFactor)$/, [1, -1]],
  [/(Regex|Pattern)$/, patterns],
];

function plausible(name: string, field: Field, { random, context, isBulky }: ScalarOptions): Generate | undefined {
  // Always set validateOnly, so that the requests cannot fill the cluster with topics or set quotas that throttle the
  // fuzzer.
  if (name === 'validateOnly') return () => true;
  if (!isBulky && random.below(10) === 0) return undefined;
  const { nullable, nullableSince } = field.options;
  const values = plausibleValues.find(([pattern]) => pattern.test(name))?.[1];
  if (values !== undefined) return always(pick(random, values));
  if (nullable === true && nullableSince === undefined && field.kind === 'string' && random.below(3) > 0)
    return () => null;
  if (!isBulky) return undefined;
  if (name === 'index') return (index) => index % 2;
  if (field.kind === 'uuid') return always(pick(random, [...context.topicIds.values()]));
  return field.kind === 'string' ? always(pick(random, [...context.topicIds.keys()])) : undefined;
}

function always(value: unknown): Generate {
  return () => value;
}

function extreme({ kind }: Field, { context, random, textBytes, isBulky }: ScalarOptions): Generate {
  switch (kind) {
    case 'bool':
      return always(random.below(2) === 0);
    case 'string': {
      const padding = pick(random, ['x'.repeat(textBytes), '数'.repeat(textBytes / 3)]).slice(6);
      const distinct = (index: number): string => index.toString(36) + padding;
      return pick(random, [
        always(pick(random, [...context.topicIds.keys()])),
        always(distinct(0)),
        distinct,
        distinct,
      ]);
    }
    case 'uuid':
      return pick(random, [
        always(pick(random, [...context.topicIds.values()])),
        () => uuidFromBytes(random.bytes(16)),
      ]);
    case 'bytes':
      return always(isBulky ? bulkyBytes(random) : random.bytes(pick(random, [0, 32])));
    case 'records':
      return always(
        Chunks.of(
          isBulky ? bomb(random) : buildBatch({ records: [{ key: Buffer.alloc(1), value: null, timestamp: 1 }] }),
        ),
      );
    default: {
      const bits = kind === 'float64' || kind === 'int64' ? 53 : Number(/\d+/.exec(kind)?.[0]) - 1;
      const max = 2 ** bits - 1;
      const counting = (index: number): number => index % max;
      return pick(random, [
        counting,
        counting,
        always(0),
        always(1),
        always(max),
        always(kind.startsWith('u') ? 0 : -1),
      ]);
    }
  }
}

/** Returns opaque bytes, or a consumer subscription with many topics. */
function bulkyBytes(random: SeededRandom): Buffer {
  if (random.below(3) === 0) return Buffer.alloc(pick(random, [1, 20]) * mebibyte);
  const topics = Array.from({ length: pick(random, [29_000, 99_000, 1_000_000]) }, (_, i) => i.toString(36));
  return Buffer.concat([
    Buffer.alloc(2),
    ConsumerProtocolSubscription.encode({ topics, userData: null }, 0).toBuffer(),
  ]);
}

/** Returns a valid batch that expands to one large value, many empty headers or many small records. */
function bomb(random: SeededRandom): Buffer {
  const size = pick(random, [60_000, mebibyte - 100, 2 * mebibyte - 100, 32 * mebibyte - 100, 100 * mebibyte]);
  const style = random.below(4);
  const recordCount = style === 0 ? Math.floor(Math.min(size, 32 * mebibyte) / 12) : 1;
  const payload = Buffer.alloc(size + 64);
  let at = 0;
  if (style === 0) {
    for (let i = 0; i < recordCount; i++) {
      // Zero attributes and timestamp delta, the offset delta, an empty key and value, and no headers.
      const end = writeVarint(payload, at + 3, i) + 3;
      writeVarint(payload, at, end - at - 1);
      at = end;
    }
  } else {
    const head = Buffer.alloc(16);
    const headBytes = style === 1 ? writeVarint(head, 5, size / 2) : writeVarint(head, 4, size);
    const length = headBytes + size + (style === 1 ? 0 : 1);
    at = writeVarint(payload, 0, length);
    head.copy(payload, at, 0, headBytes);
    // A repeated random block is small with zstd but incompressible with gzip.
    if (style === 2) payload.fill(random.bytes(50_000), at + headBytes, at + headBytes + size);
    at += length;
  }
  const codec = style === 2 ? 'zstd' : pick<Codec>(random, ['gzip', 'lz4', 'zstd', 'zstd']);
  const empty = buildBatch({ records: [{ key: null, value: null, timestamp: 1 }] });
  const batch = Buffer.concat([empty.subarray(0, batchHeaderLength), compress(codec, payload.subarray(0, at), 1)]);
  const { baseOffset, partitionLeaderEpoch, baseTimestamp, maxTimestamp, producerId, producerEpoch, baseSequence } =
    must(readBatchHeader(Chunks.of(empty)));
  const unchanged = {
    baseOffset,
    partitionLeaderEpoch,
    baseTimestamp,
    maxTimestamp,
    producerId,
    producerEpoch,
    baseSequence,
  };
  writeBatchHeader(batch, { ...unchanged, attributes: codecId(codec), recordCount, lastOffsetDelta: recordCount - 1 });
  return batch;
}
