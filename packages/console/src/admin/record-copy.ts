import type { RecordCopy } from '@tidelog/operations';
import type { BatchRecord } from '@tidelog/protocol';
import type { FastifyRequest } from 'fastify';
import { RequestError } from '../api/request-error.ts';
import { countCopiedBytes } from './request-quotas.ts';

/** Limits the objects that a copy creates. A compressed record can have millions of headers. */
const maxResentHeaders = 1000;

/** Returns a record to produce, and charges its size to the request's quota. */
export function copyOf(
  request: FastifyRequest,
  { key, value, headers }: BatchRecord,
  keepsHeader: (name: string) => boolean,
): Pick<RecordCopy, 'key' | 'value' | 'headers'> {
  if (headers.length > maxResentHeaders) {
    const detail = `Cannot resend a record with ${headers.length} headers: the limit is ${maxResentHeaders}`;
    throw new RequestError(400, 'INVALID_RECORD', detail);
  }
  const pairs = Array.from(headers, (header) => [header.key.toString(), header.value] as const);
  const kept = pairs.filter(([name]) => keepsHeader(name));
  const bytes = [key, value, ...kept.flat()].reduce((sum, part) => sum + (part?.length ?? 0), 0);
  countCopiedBytes(request, bytes);
  return { key, value, headers: kept };
}
