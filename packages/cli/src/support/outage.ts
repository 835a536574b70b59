/** Defines the failures that `tidelog server --dry-run --allow-unreachable` tolerates. */
import { BucketError } from '@tidelog/base';

interface RequestError extends Error {
  readonly code?: string;
  /** From an identity provider or a proxy. */
  readonly statusCode?: number;
  /** From the AWS SDK. */
  readonly $metadata?: { readonly httpStatusCode?: number };
}

const connectionErrorCodes = new Set([
  'EADDRNOTAVAIL',
  'EAI_AGAIN',
  'EAI_FAIL',
  'ECONNABORTED',
  'ECONNREFUSED',
  'ECONNRESET',
  'EHOSTDOWN',
  'EHOSTUNREACH',
  'ENETDOWN',
  'ENETUNREACH',
  'ENOTFOUND',
  'EPIPE',
  'ERR_PROXY_TUNNEL',
  'ETIMEDOUT',
]);

/** True if the error or one of its causes is a timeout, a connection or DNS error, or HTTP status 429 or 5xx. */
export function isOutage(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (error instanceof BucketError && error.kind === 'timeout') return true;
  const { name, code = '', statusCode, $metadata, cause }: RequestError = error;
  const status = statusCode ?? $metadata?.httpStatusCode ?? 0;
  if (status >= 300) return status >= 500 || status === 429;
  return name === 'TimeoutError' || connectionErrorCodes.has(code) || isOutage(cause);
}
