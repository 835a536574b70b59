/** The OpenAPI document, made from the routes that are added after this, at `/api/openapi.json`. */
import swagger from '@fastify/swagger';
import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';
import { describe } from './route.ts';

const description =
  'What the console does, for programs. Writes take the header `content-type: application/json`; where `admin.token` ' +
  'is set, everything takes `authorization: Bearer <token>`. What is rejected comes as a problem (RFC 9457).';

export async function addOpenApi(api: FastifyInstance): Promise<void> {
  await api.register(swagger, {
    openapi: {
      openapi: '3.1.0',
      info: { title: 'Tidelog admin API', version: '1', description },
      components: { securitySchemes: { token: { type: 'http', scheme: 'bearer' } } },
      security: [{}, { token: [] }],
    },
  });
  const words = { summary: 'This document', needs: 'nothing', gives: Type.Object({}) } as const;
  api.get('/openapi.json', describe(words), () => api.swagger());
}
