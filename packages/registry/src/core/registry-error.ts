/** The values of `error_code` in Confluent's API. The first three digits are the HTTP status. */
const errorCodes = {
  BAD_REQUEST: 400,
  FORBIDDEN: 40301,
  UNKNOWN_PATH: 404,
  SUBJECT_NOT_FOUND: 40401,
  VERSION_NOT_FOUND: 40402,
  SCHEMA_NOT_FOUND: 40403,
  SUBJECT_SOFT_DELETED: 40404,
  SUBJECT_NOT_SOFT_DELETED: 40405,
  VERSION_SOFT_DELETED: 40406,
  VERSION_NOT_SOFT_DELETED: 40407,
  CONFIG_NOT_FOUND: 40408,
  MODE_NOT_FOUND: 40409,
  METHOD_NOT_ALLOWED: 405,
  INCOMPATIBLE_SCHEMA: 40901,
  REQUEST_TOO_LARGE: 413,
  UNPROCESSABLE: 422,
  INVALID_SCHEMA: 42201,
  REFERENCE_NOT_FOUND: 42201,
  INVALID_VERSION: 42202,
  INVALID_CONFIG: 42203,
  INVALID_MODE: 42204,
  NOT_PERMITTED: 42205,
  REFERENCE_EXISTS: 42206,
  INVALID_SUBJECT: 42208,
  TOO_MANY_REQUESTS: 429,
  INTERNAL: 50001,
  UNAVAILABLE: 50301,
} as const;

export type ErrorKind = keyof typeof errorCodes;

/** An error that the registry returns to the client. */
export class RegistryError extends Error {
  readonly kind: ErrorKind;
  readonly code: number;
  readonly status: number;

  constructor(kind: ErrorKind, message: string) {
    super(message);
    this.kind = kind;
    this.code = errorCodes[kind];
    this.status = Number(String(this.code).slice(0, 3));
  }

  /** True if the error claims that something is missing or incompatible, which stale state cannot prove. */
  get needsConfirmation(): boolean {
    if (this.status === 404) return this.kind !== 'UNKNOWN_PATH';
    return this.kind === 'REFERENCE_NOT_FOUND' || this.kind === 'INCOMPATIBLE_SCHEMA';
  }
}

export function fail(kind: ErrorKind, message: string): never {
  throw new RegistryError(kind, message);
}
