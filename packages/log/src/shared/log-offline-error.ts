/** A log or its directory can no longer be trusted or reached; everything asked of it answers KAFKA_STORAGE_ERROR. */
export class LogOfflineError extends Error {
  override readonly name = 'LogOfflineError';
  /** The file that failed. */
  readonly path: string;
  /** The byte position in it, where one is known. */
  readonly position: number | undefined;
  /** It may work when it is tried again. */
  readonly isTransient: boolean;

  constructor(detail: string, where: LogOfflineWhere) {
    super(detail, { cause: where.cause });
    this.path = where.path;
    this.position = where.position;
    this.isTransient = where.isTransient ?? false;
  }
}

/** Of a file that does not hold what was once safe in it. */
export function corruptLogError(path: string, position: number, problem: string): LogOfflineError {
  const advice = 'Nothing was cut off; restore the file or delete this replica to fetch it again';
  return new LogOfflineError(`${path} is damaged at byte ${position}: ${problem}. ${advice}`, { path, position });
}

interface LogOfflineWhere {
  readonly path: string;
  readonly position?: number;
  readonly cause?: unknown;
  readonly isTransient?: boolean;
}
