/** Converts errors to problem details responses (RFC 9457). */
import { KafkaError, type KafkaErrorCode } from '@tidelog/client';
import type { Logger } from '@tidelog/base';
import { FilterSyntaxError, StateChangedError } from '@tidelog/operations';
import type { FastifyError } from 'fastify';
import type { Problem } from '../api/problem.ts';
import { RequestError } from '../api/request-error.ts';
import { problemOfHttpError } from './replies.ts';

const statusOf: Readonly<Partial<Record<KafkaErrorCode, number>>> = {
  UNKNOWN_TOPIC_OR_PARTITION: 404,
  GROUP_ID_NOT_FOUND: 404,
  TRANSACTIONAL_ID_NOT_FOUND: 404,
  RESOURCE_NOT_FOUND: 404,
  NO_REASSIGNMENT_IN_PROGRESS: 409,
  TOPIC_ALREADY_EXISTS: 409,
  DUPLICATE_RESOURCE: 409,
  NON_EMPTY_GROUP: 409,
  TOPIC_AUTHORIZATION_FAILED: 403,
  GROUP_AUTHORIZATION_FAILED: 403,
  CLUSTER_AUTHORIZATION_FAILED: 403,
};

export function problemOf(error: FastifyError | KafkaError | RequestError, logger: Logger): Problem {
  if (error instanceof KafkaError) {
    const status = statusOf[error.code] ?? (error.retriable ? 503 : 400);
    return { title: error.code, status, detail: error.message };
  }
  if (error instanceof RequestError) return { title: error.code, status: error.statusCode, detail: error.message };
  if (error instanceof StateChangedError) return { title: 'STATE_CHANGED', status: 412, detail: error.message };
  if (error instanceof FilterSyntaxError) return { title: 'INVALID_FILTER', status: 400, detail: error.message };
  return problemOfHttpError(error, logger);
}
