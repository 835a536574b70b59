/**
 * Declares a route's OpenAPI description and the permission that the route requires. Every route needs both, or the
 * admin API fails at startup.
 */
import type { Kafka } from '@tidelog/client';
import type { RemoteLogLookup } from '@tidelog/operations';
import type { Authorizer } from '@tidelog/security';
import type { FastifyReply, FastifyRequest, RouteShorthandOptions } from 'fastify';
import { Type, type TObject, type TSchema } from 'typebox';
import type { ClusterEvent } from '../api/events.ts';
import { Problem } from '../api/problem.ts';
import type { DecoderThread } from '../decoders/decoder-thread.ts';
import type { SchemaRegistry } from '../decoders/schema-registry.ts';
import type { BrokerChanges } from '../worker/messages.ts';
import type { BrokerEvents } from './broker-events.ts';
import type { ClusterHealth } from './cluster-health.ts';
import type { Traffic } from './traffic.ts';
import type { Permission, Viewer } from './viewer.ts';

declare module 'fastify' {
  interface FastifyContextConfig {
    /**
     * The required permission. Routes that return lists use `nothing`, because they omit the items that the user may
     * not see instead of rejecting the request.
     */
    readonly needs?: Permission | 'nothing';
    readonly audit?: RouteSpec['audit'];
  }
}

/** The state that the Kafka protocol does not expose. The console reads it from its own broker. */
export interface BrokerState {
  /** Returns this broker's recent events, oldest first, and the start of the period that they cover. */
  readonly history: () => Promise<{ readonly events: readonly ClusterEvent[]; readonly since: number }>;
  readonly brokerChanges: () => Promise<BrokerChanges>;
  readonly remoteLogsOf: RemoteLogLookup;
  /** Returns the SASL users that the broker's configuration defines. */
  readonly configuredUsers: () => Promise<readonly string[]>;
}

interface ApiCaller {
  readonly principal: string;
  /** Brings the ACLs up to date, and returns whether the caller's credentials are still valid. */
  readonly recheck: () => Promise<boolean>;
}

/** The dependencies of the route handlers. */
export interface AdminContext {
  readonly kafka: Kafka;
  readonly authorizer: Authorizer;
  readonly traffic: Traffic;
  readonly state: BrokerState;
  readonly health: ClusterHealth;
  readonly brokerEvents: BrokerEvents;
  readonly decoderThread: DecoderThread;
  /** Runs a read within the limits on concurrent searches. The signal aborts when the client disconnects. */
  readonly limited: <T>(reply: FastifyReply, read: (signal: AbortSignal) => Promise<T>) => Promise<T>;
  readonly callerOf: (request: FastifyRequest) => ApiCaller;
  readonly viewerOf: (request: FastifyRequest) => Viewer;
  /** Returns the schema registry for the user of a request, or undefined if none is configured. */
  readonly registryOf: (request: FastifyRequest) => SchemaRegistry | undefined;
}

export interface RouteSpec extends Pick<Permission, 'isGrantedOnCluster'> {
  readonly summary: string;
  /** The required operation and resource type, such as `DESCRIBE TOPIC`. */
  readonly needs: `${Permission['operation']} ${Permission['on']}` | 'nothing';
  /**
   * What the write log contains besides the URL. `body` adds the request body, which must not contain secrets or
   * records. `never` is for a POST request that only reads.
   */
  readonly audit?: 'body' | 'never' | undefined;
  /** The conditions that the route checks with `checkExpected`, for its description. */
  readonly conditions?: string;
  readonly params?: TSchema;
  readonly body?: TSchema;
  readonly query?: TSchema;
  /** The schema of a successful response. */
  readonly response: TSchema;
  readonly status?: number;
  /** The content type of the response, if it is not JSON. */
  readonly contentType?: string;
}

export function describe(spec: RouteSpec): RouteShorthandOptions {
  const { summary, needs, audit, params, body, query: querystring, response, status = 200, contentType } = spec;
  const [operation, on] = needs.split(' ') as [Permission['operation'], Permission['on']];
  const content = contentType === undefined ? response : { content: { [contentType]: { schema: response } } };
  const schema = {
    summary,
    ...(spec.conditions !== undefined && { description: `Conditions for Tidelog-Expected: ${spec.conditions}` }),
    ...(params && { params }),
    ...(body && { body }),
    ...(querystring && { querystring }),
    response: { [status]: content, default: Problem },
  };
  const permission = { operation, on, isGrantedOnCluster: spec.isGrantedOnCluster };
  return { config: { needs: needs === 'nothing' ? needs : permission, audit }, schema };
}

export const emptyResponse: TObject = Type.Object({});
