/** Error codes inside answers: where they are, and which of them pass by themselves. */
import { ErrorCode } from '@tidelog/protocol';

/**
 * All error codes in an answer, at whatever depth: the protocol calls each of them `errorCode`, but for one. For
 * questions; producers and fetchers, whose answers are large, read theirs where they are.
 */
export function codesOf(answer: unknown): number[] {
  const codes: number[] = [];
  collect(answer, codes);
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

const passing: ReadonlySet<number> = new Set([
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
 * Whether the cluster is only busy with itself (an election, a coordinator that loads), so that the same question will
 * be answered in a moment. Narrower than "retriable": a topic that does not exist may be there later too.
 */
export function isTransient(errorCode: number): boolean {
  return passing.has(errorCode);
}
