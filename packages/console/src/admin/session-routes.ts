/** Admin API routes that sign in and out. The broker's thread keeps the sessions, so they outlive the worker. */
import type { Remote } from '@tidelog/base/worker';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { NewSession, SessionView } from '../api/session.ts';
import type { BrokerFunctions, ForwardedRequest } from '../worker/messages.ts';
import { sendProblem } from './replies.ts';
import { describe, emptyResponse } from './route.ts';

export function addSessionRoutes(
  api: FastifyInstance,
  broker: Remote<BrokerFunctions>,
  forwardedOf: (request: FastifyRequest) => ForwardedRequest,
): void {
  api.get(
    '/session',
    describe({ summary: 'Get the principal of the caller', needs: 'nothing', response: SessionView }),
    (request): SessionView => ({ principal: forwardedOf(request).principal }),
  );
  api.post(
    '/session',
    describe({
      summary: 'Exchange a user name and password for a session token',
      needs: 'nothing',
      response: NewSession,
      status: 201,
    }),
    async (request, reply) => {
      const token = await broker.call('startSession', forwardedOf(request).id);
      if (token !== undefined) return reply.code(201).send({ token });
      const detail = 'A session requires a user name and password in the header "Authorization: Basic"';
      return sendProblem(reply, { title: 'INVALID_REQUEST', status: 400, detail });
    },
  );
  api.delete(
    '/session',
    describe({ summary: 'End the session of the caller', needs: 'nothing', response: emptyResponse }),
    (request) => broker.call('endSession', forwardedOf(request).id).then(() => ({})),
  );
}
