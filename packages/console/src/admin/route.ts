/**
 * What a route says of itself: what it does, for the OpenAPI document, and what it takes to be allowed, for the hook
 * that runs before it. One that says nothing is rejected when the API opens.
 */
import type { Drains, Finding, GroupReader } from '@tidelog/operations';
import type { RouteShorthandOptions } from 'fastify';
import { Type, type TObject, type TSchema } from 'typebox';
import { Problem } from '../api/problem.ts';
import type { EventHistory } from '../events/event-history.ts';
import type { GroupEvents } from './group-events.ts';
import type { Traffic } from './traffic.ts';
import type { Need, Viewer } from './viewer.ts';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** Lists need nothing: they leave out what may not be seen. */
    readonly needs?: Need | 'nothing';
  }
}

/** What routes work with. */
export interface AdminContext extends GroupReader {
  readonly traffic: Traffic;
  readonly history: EventHistory;
  readonly findings: () => readonly Finding[];
  /** Brokers that are to hold nothing. */
  readonly drained: () => ReadonlySet<number>;
  readonly drains: Drains;
  readonly groupEvents: GroupEvents;
  readonly viewerOf: (request: { readonly ip: string }) => Viewer;
}

export interface RouteWords {
  readonly summary: string;
  /** `DESCRIBE TOPIC` */
  readonly needs: `${Need['operation']} ${Need['on']}` | 'nothing';
  readonly body?: TSchema;
  readonly query?: TSchema;
  /** What comes back, and as what status. */
  readonly gives: TSchema;
  readonly status?: number;
  /** Of what comes back, where it is not JSON. */
  readonly contentType?: string;
}

export function describe(words: RouteWords): RouteShorthandOptions {
  const { summary, needs, body, query: querystring, gives, status = 200, contentType } = words;
  const [operation, on] = needs.split(' ') as [Need['operation'], Need['on']];
  const answer = contentType === undefined ? gives : { content: { [contentType]: { schema: gives } } };
  const schema = {
    summary,
    ...(body && { body }),
    ...(querystring && { querystring }),
    response: { [status]: answer, default: Problem },
  };
  return { config: { needs: needs === 'nothing' ? needs : { operation, on } }, schema };
}

export const nothingBack: TObject = Type.Object({});
