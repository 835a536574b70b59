/** kafkajs's partitioners. */
import { types } from 'node:util';
import { murmur2 } from '@tidelog/client';
import type { PartitionMetadata } from '../metadata.ts';
import type { Message } from './record.ts';

/** The argument of a partitioner function. */
export interface PartitionerArgs {
  /** The topic name. */
  topic: string;
  /** The topic's partitions. */
  partitionMetadata: PartitionMetadata[];
  /** The message to assign to a partition. */
  message: Message;
}

/** Creates a function that returns the partition number for each message. */
export type ICustomPartitioner = () => (args: PartitionerArgs) => number;
/** The type of `Partitioners.DefaultPartitioner`. */
export type DefaultPartitioner = ICustomPartitioner;
/** The type of `Partitioners.LegacyPartitioner`. */
export type LegacyPartitioner = ICustomPartitioner;

const DefaultPartitioner = byHash(murmur2);
const LegacyPartitioner = byHash(legacyMurmur2);

/**
 * The built-in partitioners. They honor an explicit `partition`, hash the key if there is one, and otherwise go
 * round-robin. `DefaultPartitioner` uses the Java client's hash and `LegacyPartitioner` that of kafkajs 1.x.
 */
export const Partitioners: {
  DefaultPartitioner: DefaultPartitioner;
  LegacyPartitioner: LegacyPartitioner;
  /** @deprecated The name that DefaultPartitioner had before kafkajs 2. */
  JavaCompatiblePartitioner: DefaultPartitioner;
} = { DefaultPartitioner, LegacyPartitioner, JavaCompatiblePartitioner: DefaultPartitioner };

function byHash(hash: (key: Buffer) => number): ICustomPartitioner {
  return () => {
    const turns = new Map<string, number>();
    return ({ topic, partitionMetadata, message: { key, partition } }) => {
      if (partition !== undefined && partition !== null) return partition;
      if (key !== undefined && key !== null) return positive(hash(keyBytes(key))) % partitionMetadata.length;
      const { length } = partitionMetadata;
      const first = (turns.get(topic) ?? Math.floor(Math.random() * length)) + 1;
      let turn = first;
      // Skip the partitions without a leader. If none has one, this ends at the first again.
      while (turn < first + length && (partitionMetadata[turn % length]?.leader ?? -1) < 0) turn++;
      turns.set(topic, turn);
      return partitionMetadata[turn % length]?.partitionId ?? 0;
    };
  };
}

function positive(hash: number): number {
  return hash & 0x7fffffff;
}

/** Converts a key to bytes. JavaScript callers also pass numbers. */
export function keyBytes(key: unknown): Buffer {
  return Buffer.isBuffer(key) ? key : Buffer.from(types.isUint8Array(key) ? key : String(key));
}

/**
 * The murmur2 variant of kafkajs 1.x. It differs from real murmur2 in two ways: multiplications lose precision before
 * they are truncated to 32 bits, and trailing bytes are mixed in twice. Do not fix this, because existing topics depend
 * on the resulting key distribution.
 */
export function legacyMurmur2(data: Buffer): number {
  const { length } = data;
  const m = 0x5bd1e995;
  const at = (index: number): number => data[index] ?? 0;
  let hash = 0x9747b28c ^ length;
  for (let i = 0; i < length / 4; i++) {
    const from = i * 4;
    let word = at(from) + (at(from + 1) << 8) + (at(from + 2) << 16) + (at(from + 3) << 24);
    word *= m;
    word ^= word >>> 24;
    word *= m;
    hash *= m;
    hash ^= word;
  }
  const rest = length & ~3;
  if (length % 4 === 3) hash ^= at(rest + 2) << 16;
  if (length % 4 >= 2) hash ^= at(rest + 1) << 8;
  if (length % 4 >= 1) {
    hash ^= at(rest);
    hash *= m;
  }
  hash ^= hash >>> 13;
  hash *= m;
  return hash ^ (hash >>> 15);
}
