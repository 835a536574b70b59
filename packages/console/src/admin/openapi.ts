/** Serves the OpenAPI document at `/api/openapi.json`. It covers the routes that are registered afterwards. */
import swagger from '@fastify/swagger';
import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';
import { describe } from './route.ts';

const description =
  'The HTTP API behind the web console. Write requests require `content-type: application/json`. If the ' +
  'cluster requires authentication or an admin token is set, all requests require SASL credentials or that token. ' +
  'Errors are returned as problem details (RFC 9457).';

export async function addOpenApi(api: FastifyInstance): Promise<void> {
  await api.register(swagger, {
    openapi: {
      openapi: '3.1.0',
      info: { title: 'Tidelog admin API', version: '1', description },
      components: {
        securitySchemes: { token: { type: 'http', scheme: 'bearer' }, password: { type: 'http', scheme: 'basic' } },
      },
      security: [{}, { token: [] }, { password: [] }],
    },
  });
  const spec = { summary: 'Get this OpenAPI document', needs: 'nothing', response: Type.Object({}) } as const;
  api.get('/openapi.json', describe(spec), () => api.swagger());
}
