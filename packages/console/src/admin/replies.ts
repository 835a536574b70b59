/** The HTTP conventions that the listener and the worker share. */
import type { Logger } from '@tidelog/base';
import type { FastifyError, FastifyInstance, FastifyReply } from 'fastify';
import type { Problem } from '../api/problem.ts';

export const maxBodyBytes: number = 2 * 1024 * 1024;

export function sendProblem(reply: FastifyReply, problem: Problem): FastifyReply {
  return reply.code(problem.status).type('application/problem+json').send(JSON.stringify(problem));
}

export function addNotFoundHandler(app: FastifyInstance): void {
  app.setNotFoundHandler(({ url }, reply) => {
    return sendProblem(reply, { title: 'NOT_FOUND', status: 404, detail: `No route matches ${url}` });
  });
}

/** Converts an error that is not a Kafka error to problem details (RFC 9457). */
export function problemOfHttpError(error: FastifyError, logger: Logger): Problem {
  const { statusCode, code, message } = error;
  if (statusCode !== undefined && statusCode < 500) return { title: code, status: statusCode, detail: message };
  logger.error({ err: error }, 'admin API request failed');
  return { title: 'INTERNAL', status: 500, detail: 'Internal error. See the broker log for details' };
}
