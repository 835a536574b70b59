/** Applies the interceptions of `cluster.intercept` to client requests. The oldest matching interception wins. */
import { sleep, type Timers } from '@tidelog/base';
import { noResponse, RejectedRequestError } from '@tidelog/net';
import { apis, ErrorCode, jobQueueApis } from '@tidelog/protocol';
import { groupsOf, topicOf, topicsOf, type ClientRequest } from './client-request.ts';
import { errorResponse, itemListOf, listNameOf, type Struct } from './error-response.ts';
import type { InterceptedRequest, Interception, InterceptOptions } from './intercept-options.ts';
import { checkOptionNames } from '../option-checks.ts';

/** The broker's own handler for the API of the request. */
type Handle = (body: Struct) => unknown;

interface Rule {
  readonly options: InterceptOptions;
  readonly requests: InterceptedRequest[];
}

const optionNames = [
  'api',
  'clientId',
  'topic',
  'group',
  'node',
  'times',
  'error',
  'delayMs',
  'dropResponse',
  'disconnect',
];
/** The listener responds to these APIs itself, so they never reach a handler. */
const connectionApis = new Set(['ApiVersions', 'SaslHandshake', 'SaslAuthenticate']);

export class Interceptors {
  readonly #rules = new Set<Rule>();

  add(options: InterceptOptions): Interception {
    validate(options);
    const rule = { options, requests: [] };
    this.#rules.add(rule);
    const remove = (): void => void this.#rules.delete(rule);
    return { requests: rule.requests, remove, [Symbol.dispose]: remove };
  }

  describe(): string[] {
    return Array.from(this.#rules, ({ options, requests: { length } }) => {
      return `${JSON.stringify(options)} matched ${length} request${length === 1 ? '' : 's'}`;
    });
  }

  clear(): void {
    this.#rules.clear();
  }

  /** Returns what a handler returns: a response, a promise of one, or `noResponse`. */
  handle(original: ClientRequest, handle: Handle, timers: Timers): unknown {
    let request = original;
    if (request.api.name === 'Fetch' && [...this.#rules].some(({ options }) => needsFullFetch(options))) {
      // An incremental fetch does not list its topics. Evict its session, so that the client sends full requests.
      if (Number(request.body['sessionEpoch']) > 0)
        return { errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND, responses: [] };
      request = { ...request, body: { ...request.body, sessionEpoch: -1 } };
    }
    const rule = [...this.#rules].find(({ options }) => matches(options, request));
    if (rule === undefined) return handle(request.body);
    const { api, context, nodeId: node } = request;
    rule.requests.push({ api: api.name, clientId: context.clientId ?? '', node, topics: topicsOf(request) });
    if (rule.requests.length === rule.options.times) this.#rules.delete(rule);
    if (rule.options.disconnect === 'before') throw disconnection(request);
    return intercept(rule.options, request, handle, timers);
  }
}

async function intercept(
  options: InterceptOptions,
  request: ClientRequest,
  handle: Handle,
  timers: Timers,
): Promise<unknown> {
  const { error, topic, delayMs, dropResponse, disconnect } = options;
  const response = await (error === undefined
    ? handle(request.body)
    : reject(request, { errorCode: ErrorCode[error], topic }, handle));
  if (delayMs !== undefined) await sleep({ timers }, delayMs);
  if (disconnect === 'after') throw disconnection(request);
  if (dropResponse === true) await new Promise<void>((resolve) => request.context.onClose(resolve));
  return response;
}

/** Rejects the items of the request that concern `topic`, or all items, and lets the broker handle the others. */
async function reject(
  { api, body, context, image }: ClientRequest,
  { errorCode, topic }: { readonly errorCode: number; readonly topic: string | undefined },
  handle: Handle,
): Promise<unknown> {
  const rejection = { version: context.apiVersion, errorCode };
  const requestList = listNameOf(body);
  const responseList = itemListOf(api, context.apiVersion);
  if (requestList === undefined || responseList === undefined) return errorResponse(api, body, rejection);
  const items = body[requestList] as readonly unknown[];
  const selected = items.filter((item) => topic === undefined || (topicOf(item, image) ?? topic) === topic);
  const others = items.filter((item) => !selected.includes(item));
  const rejected = errorResponse(api, { ...body, [requestList]: selected }, rejection);
  // A Metadata response must list the brokers even if all its topics are rejected.
  const needsBroker = others.length > 0 || api.name === 'Metadata';
  const handled = needsBroker ? ((await handle({ ...body, [requestList]: others })) as Struct) : undefined;
  if (body['acks'] === 0) return noResponse;
  if (handled === undefined) return rejected;
  return { ...handled, [responseList]: [handled[responseList], rejected[responseList]].flat() };
}

function matches({ api, clientId, topic, group, node, error }: InterceptOptions, request: ClientRequest): boolean {
  if (api !== undefined && api !== request.api.name) return false;
  if (clientId !== undefined && clientId !== request.context.clientId) return false;
  if (node !== undefined && node !== request.nodeId) return false;
  if (topic !== undefined && !topicsOf(request).includes(topic)) return false;
  if (group !== undefined && !groupsOf(request).includes(group)) return false;
  // A response that reports errors per item cannot carry one if the request has no items.
  const isPerItem = itemListOf(request.api, request.context.apiVersion) !== undefined;
  return error === undefined || !isPerItem || listNameOf(request.body) !== undefined;
}

function needsFullFetch({ api = 'Fetch', topic, error }: InterceptOptions): boolean {
  return api === 'Fetch' && (topic !== undefined || error !== undefined);
}

function disconnection({ api }: ClientRequest): RejectedRequestError {
  return new RejectedRequestError('api', `cluster.intercept() closed the connection of a ${api.name} request`);
}

/** Rejects options that would intercept nothing, because the test would then pass without testing anything. */
function validate(options: InterceptOptions): void {
  const { api, times, error, delayMs, dropResponse, disconnect } = options;
  checkOptionNames('intercept option', options, optionNames);
  if (api !== undefined && ![...apis, ...jobQueueApis].some(({ name }) => name === api)) {
    throw new Error(
      `unknown API "${api}": expected a name from the Kafka protocol guide, such as Produce, Fetch or OffsetCommit`,
    );
  }
  if (api !== undefined && connectionApis.has(api)) {
    throw new Error(`${api} requests cannot be intercepted: use kill() or pause() to make connecting fail`);
  }
  if (error !== undefined && !(Object.hasOwn(ErrorCode, error) && ErrorCode[error] !== ErrorCode.NONE)) {
    throw new Error(`unknown error "${error}": expected the name of a Kafka error code, such as NOT_ENOUGH_REPLICAS`);
  }
  if (times !== undefined && !(times === Infinity || (Number.isInteger(times) && times > 0))) {
    throw new Error(`invalid times ${times}: expected a positive integer`);
  }
  if (delayMs !== undefined && !(Number.isFinite(delayMs) && delayMs >= 0)) {
    throw new Error(`invalid delayMs ${delayMs}: expected a non-negative number, or use dropResponse`);
  }
  if (disconnect !== undefined && !['before', 'after'].includes(disconnect)) {
    throw new Error(`invalid disconnect ${disconnect}: expected "before" or "after"`);
  }
  if (error === undefined && delayMs === undefined && dropResponse !== true && disconnect === undefined) {
    throw new Error('the interception has no effect: set error, delayMs, dropResponse or disconnect');
  }
}
