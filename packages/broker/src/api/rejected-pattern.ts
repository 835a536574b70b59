/** Logs a client's regex that was rejected with INVALID_REGULAR_EXPRESSION. */
import type { RateLimitedLog } from '@tidelog/core';
import type { RequestContext } from '@tidelog/net';

export function logRejectedPattern(log: RateLimitedLog, { principal }: RequestContext, pattern: string): void {
  const text = 'regular expression rejected: it is not valid RE2 syntax, or it exceeds the fixed complexity limit';
  log.write('warn', 'pattern', { principal, pattern: pattern.slice(0, 100) }, text);
}
