/** Validates the arguments of admin operations before anything is sent, so that errors can name the argument. */
import { inspect } from 'node:util';
import { KafkaError } from '../kafka-error.ts';
import type { ByPartition, PartitionValue } from './partitions.ts';

export const maxInt16 = 0x7fff;
export const maxInt32 = 0x7fff_ffff;

/** An argument to validate. `action` starts the error message, as in `Cannot create topic orders`. */
interface Argument {
  readonly action: string;
  readonly name: string;
  readonly value: unknown;
}

export function invalidArgument({ action, name, value }: Argument, expected: string): KafkaError {
  return new KafkaError('INVALID_ARGUMENT', `${action}: invalid ${name} ${inspect(value)}: expected ${expected}`);
}

function isIntegerUpTo(max: number, value: unknown): boolean {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= max;
}

export const isOffset = (value: unknown): boolean => isIntegerUpTo(Number.MAX_SAFE_INTEGER, value);

/** Checks that a count fits its protocol field. The controller rejects counts below 1 with its own error codes. */
export function checkCount(argument: Argument, max: number): void {
  const { value } = argument;
  if (typeof value === 'number' && isIntegerUpTo(max, Math.abs(value))) return;
  throw invalidArgument(argument, `an integer from 1 to ${max}`);
}

export function checkBrokerIds(argument: Argument): void {
  const { value } = argument;
  if (Array.isArray(value) && value.every((id) => typeof id === 'number' && isIntegerUpTo(maxInt32, Math.abs(id))))
    return;
  throw invalidArgument(argument, 'an array of broker IDs');
}

/** Like `flattenPartitions`, but validates the shape and the partition numbers. The topic follows `action`. */
export function checkedPartitions<T>(action: string, values: ByPartition<T>): PartitionValue<T>[] {
  return Object.entries(values).flatMap(([topic, partitions]) => {
    const ofTopic = `${action} ${topic}`;
    if (typeof partitions !== 'object' || partitions === null || partitions instanceof Map) {
      throw invalidArgument(
        { action: ofTopic, name: 'value', value: partitions },
        'an object with partition numbers as keys',
      );
    }
    return Object.entries(partitions).map(([key, value]) => {
      const partition = Number(key);
      if (/^-?\d+$/.test(key) && Math.abs(partition) <= maxInt32) return { topic, partition, value };
      throw invalidArgument({ action: ofTopic, name: 'partition', value: key }, 'a partition number');
    });
  });
}
