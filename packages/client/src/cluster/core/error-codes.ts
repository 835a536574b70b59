/** Finds the error codes in a response and classifies them. */
import { ErrorCode } from '@tidelog/protocol';

/**
 * Returns every error code in a response, at any depth. The producer and the fetcher do not use this function, because
 * traversing their large responses would be too slow.
 */
export function codesOf(response: unknown): number[] {
  const codes: number[] = [];
  collect(response, codes);
  return codes;
}

function collect(value: unknown, codes: number[]): void {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return;
  if (Array.isArray(value)) {
    if (typeof value[0] !== 'object') return;
    for (const item of value) collect(item, codes);
    return;
  }
  for (const name in value) {
    const field = (value as Record<string, unknown>)[name];
    if ((name === 'errorCode' || name === 'partitionErrorCode') && typeof field === 'number') codes.push(field);
    else collect(field, codes);
  }
}

const transient: ReadonlySet<number> = new Set([
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.REPLICA_NOT_AVAILABLE,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.OFFSET_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NOT_CONTROLLER,
  ErrorCode.UNSTABLE_OFFSET_COMMIT,
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.THROTTLING_QUOTA_EXCEEDED,
]);

/**
 * Returns true for errors that clear by themselves, for example during a leader election or while a coordinator loads.
 * This is narrower than Kafka's "retriable", which also includes UNKNOWN_TOPIC_OR_PARTITION.
 */
export function isTransient(errorCode: number): boolean {
  return transient.has(errorCode);
}
