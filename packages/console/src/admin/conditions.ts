/** Rejects a change if the state in its `Tidelog-Expected` header is no longer current. */
import type { Kafka } from '@tidelog/client';
import { checkUnchanged, fetchTopic, type Facts } from '@tidelog/operations';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { RequestError } from '../api/request-error.ts';
import { expectedHeader } from '../core/conditions.ts';

/** Adds the `topicId` condition to every route of a topic or a queue. Call it after the authorization's hook. */
export function checkTopicIds(app: FastifyInstance, { cluster }: Kafka): void {
  app.addHook('preHandler', async (request) => {
    const { topicId } = expectedOf(request);
    const { queue, topic = queue } = request.params as Readonly<Record<string, string | undefined>>;
    if (topicId === undefined || topic === undefined) return;
    checkUnchanged(`Topic ${topic}`, { topicId }, { topicId: (await fetchTopic(cluster, topic)).topicId });
  });
}

/**
 * Checks the request's other conditions. Call it immediately before the change. `read` is called only if there are
 * any, and returns every fact that the route supports.
 *
 * @throws {StateChangedError} if a condition does not hold.
 */
export async function checkExpected(
  request: FastifyRequest,
  subject: string,
  read: () => Promise<Facts>,
): Promise<void> {
  const { topicId: _, ...expected } = expectedOf(request);
  if (Object.keys(expected).length === 0) return;
  const current = await read();
  const unknown = Object.keys(expected).find((name) => !Object.hasOwn(current, name));
  if (unknown !== undefined)
    throw invalid(`unknown condition "${unknown}", expected ${Object.keys(current).join(', ')}`);
  checkUnchanged(subject, expected, current);
}

function expectedOf({ headers }: FastifyRequest): Facts {
  const text = headers[expectedHeader];
  if (typeof text !== 'string') return {};
  if (!text.startsWith('{')) throw invalid('expected a JSON object');
  try {
    return JSON.parse(text) as Facts;
  } catch {
    throw invalid('expected a JSON object');
  }
}

const invalid = (reason: string): RequestError =>
  new RequestError(400, 'INVALID_REQUEST', `Invalid Tidelog-Expected header: ${reason}`);
