/** Consumer groups and their offsets. */
import { KafkaError } from '@tidelog/client';
import { readGroup, readGroups } from '@tidelog/operations';
import { GroupHistory, GroupSummary, GroupView, MovedOffset, OffsetReset } from '@tidelog/operations/views';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { Type } from 'typebox';
import { resetOffsets } from './reset-offsets.ts';
import { describe, nothingBack, type AdminContext } from './route.ts';

interface OfGroup {
  Params: { group: string };
}

export function addGroupRoutes(app: FastifyInstance, context: AdminContext): void {
  const { kafka, traffic, viewerOf } = context;
  app.get(
    '/groups',
    describe({ summary: 'All groups, the slowest first', needs: 'nothing', gives: Type.Array(GroupSummary) }),
    (request) => readGroups(context, viewerOf(request)),
  );
  app.get<OfGroup>(
    '/groups/:group',
    describe({ summary: 'Who reads, and how far', needs: 'DESCRIBE GROUP', gives: GroupView }),
    (request) => readGroup(context, request.params.group, viewerOf(request)),
  );
  app.get<OfGroup>(
    '/groups/:group/history',
    describe({ summary: 'How far behind it was while somebody looked', needs: 'DESCRIBE GROUP', gives: GroupHistory }),
    (request) => traffic.groupHistory(request.params.group, viewerOf(request)),
  );
  app.delete<OfGroup>(
    '/groups/:group',
    describe({ summary: 'Forgets a group that has no members', needs: 'DELETE GROUP', gives: nothingBack }),
    async ({ params }) => {
      await kafka.admin.deleteConsumerGroups([params.group]);
      return {};
    },
  );
  app.post<OfGroup & { Body: OffsetReset }>(
    '/groups/:group/offsets',
    {
      ...describe({
        summary: 'Moves the offsets of a group, or tells where they would go',
        needs: 'READ GROUP',
        body: OffsetReset,
        gives: Type.Array(MovedOffset),
      }),
      preValidation: rejectNull,
    },
    (request) => {
      const { params, body: reset } = request;
      return resetOffsets(kafka, { groupId: params.group, reset }, viewerOf(request));
    },
  );
}

/** Validation would take null for 0 or false: for the first offset, or for the real thing instead of a dry run. */
async function rejectNull({ body }: FastifyRequest): Promise<void> {
  const [name] = Object.entries(body ?? {}).find(([, value]) => value === null) ?? [];
  if (name !== undefined)
    throw new KafkaError('INVALID_REQUEST', `"${name}" is null: give it a value, or leave it out`);
}
