import { metadataTopic } from '@tidelog/base';

/** A log or its directory is corrupt or inaccessible. Requests for the log fail with KAFKA_STORAGE_ERROR. */
export class LogOfflineError extends Error {
  override readonly name = 'LogOfflineError';
  /** The file that failed. */
  readonly path: string;
  /** The byte position of the problem in the file, if known. */
  readonly position: number | undefined;

  constructor(detail: string, where: LogOfflineWhere) {
    super(detail, { cause: where.cause });
    this.path = where.path;
    this.position = where.position;
  }
}

/** Creates the error for corruption in data that was already durable. */
export function corruptLogError(path: string, position: number, problem: string): LogOfflineError {
  const detail = `${path} is corrupt at byte ${position}: ${problem}`;
  // The metadata log has another remedy, which its owner adds.
  if (path.includes(`/${metadataTopic}-0/`)) return new LogOfflineError(detail, { path, position });
  const advice =
    'Nothing was truncated. If no other replica has the records, restore the file or run ' +
    '"tidelog topics accept-loss" (docs/operate/troubleshooting-storage.md#corrupt-segment)';
  return new LogOfflineError(`${detail}. ${advice}`, { path, position });
}

interface LogOfflineWhere {
  readonly path: string;
  readonly position?: number;
  readonly cause?: unknown;
}

/** Data that was valid when it was written is corrupt. Only the operation that found it fails. */
export class CorruptLogError extends LogOfflineError {}

export function corruptionAt(path: string, position: number, problem: string): CorruptLogError {
  return new CorruptLogError(`${path} is corrupt at byte ${position}: ${problem}`, { path, position });
}
