/** Tells the user what a command is waiting for while its requests are slow or keep failing. */
import type { RequestEvent, RequestListener } from '@tidelog/client';
import { addressText } from '@tidelog/base';
import { ErrorCode, errorName, isRetriable } from '@tidelog/protocol';

const noticeAfterMs = 2000;
/** In a script, a request that is merely slow is reported later, to keep its output quiet. */
const slowInScriptMs = 10_000;

const awaited: Readonly<Record<number, string>> = {
  [ErrorCode.LEADER_NOT_AVAILABLE]: 'a partition leader',
  [ErrorCode.NOT_LEADER_OR_FOLLOWER]: 'a partition leader',
  [ErrorCode.COORDINATOR_NOT_AVAILABLE]: 'the coordinator',
  [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]: 'the coordinator to load',
  [ErrorCode.NOT_CONTROLLER]: 'an active controller',
  [ErrorCode.REQUEST_TIMED_OUT]: 'an active controller or the replicas',
  [ErrorCode.NOT_ENOUGH_REPLICAS]: 'enough in-sync replicas (min.insync.replicas)',
  [ErrorCode.KAFKA_STORAGE_ERROR]: 'a broker whose disk is full or has failed',
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]: 'the topic to exist',
};

export class WaitNotices implements RequestListener {
  /** The timers of the requests in flight, oldest first, by API and address. */
  readonly #pending = new Map<string, NodeJS.Timeout[]>();
  /** When each API started to fail. */
  readonly #failingSince = new Map<string, number>();
  readonly #printed = new Set<string>();

  onQueued(event: RequestEvent): void {
    const { api, host, port } = event;
    const what =
      api.name === 'JoinGroup' ? 'the group to rebalance' : `${addressText({ host, port })} to respond to ${api.name}`;
    const timer = setTimeout(() => this.#print(what), process.stderr.isTTY ? noticeAfterMs : slowInScriptMs).unref();
    this.#pending.set(keyOf(event), [...(this.#pending.get(keyOf(event)) ?? []), timer]);
  }

  onCompleted(event: RequestEvent): void {
    const { api, host, port, error, response, isCanceled } = event;
    clearTimeout(this.#pending.get(keyOf(event))?.shift());
    // The client does not retry an API that the broker lacks.
    if (isCanceled === true || (error as { readonly code?: unknown } | undefined)?.code === 'unsupportedVersion')
      return;
    const code = retriableCodeIn(response);
    // Every preview of the balancer waits a few seconds for the log sizes.
    if (api.name === 'AlterBalancer' && code === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS) return;
    if (error === undefined && code === undefined) return void this.#failingSince.delete(api.name);
    const since = this.#failingSince.get(api.name) ?? Date.now();
    this.#failingSince.set(api.name, since);
    if (Date.now() - since < noticeAfterMs) return;
    if (code === undefined) this.#print(`a connection to ${addressText({ host, port })}`, (error as Error).message);
    else this.#print(awaited[code] ?? `${api.name} to succeed`, `${api.name} returns ${errorName(code)}`);
  }

  #print(what: string, detail?: string): void {
    if (this.#printed.has(what)) return;
    const hint = this.#printed.size === 0 ? ' If this persists, run "tidelog doctor".' : '';
    this.#printed.add(what);
    console.error(`Waiting for ${what}${detail === undefined ? '' : `: ${detail}`}.${hint}`);
  }
}

const keyOf = ({ api, host, port }: RequestEvent): string => `${api.name} ${host}:${port}`;

/** Returns the first retriable error code in a response or in its lists of topics, partitions or groups. */
function retriableCodeIn(body: unknown): number | undefined {
  if (typeof body !== 'object' || body === null) return undefined;
  const { errorCode } = body as { readonly errorCode?: number };
  if (errorCode !== undefined && isRetriable(errorCode)) return errorCode;
  for (const list of Object.values(body)) {
    for (const item of Array.isArray(list) ? list : []) {
      const code = retriableCodeIn(item);
      if (code !== undefined) return code;
    }
  }
  return undefined;
}
