/** Looks up group and transaction coordinators and caches each until it is invalidated or unused. */
import { getOrCreate } from '@tidelog/base';
import type { FindCoordinator, ResponseOf } from '@tidelog/protocol';
import { throwIfError, KafkaError } from '../kafka-error.ts';
import type { CoordinatorType } from './target.ts';

/** Sends a FindCoordinator request to any broker. The body depends on the API version. */
export type SendFindCoordinator = (
  request: (version: number) => { keyType: number; key?: string; coordinatorKeys?: string[] },
) => Promise<ResponseOf<typeof FindCoordinator>>;

const keyTypes: Readonly<Record<CoordinatorType, number>> = { group: 0, transaction: 1 };

/** The broker that coordinates a consumer group or a transactional ID. */
export interface Coordinator {
  /** The broker's node ID. */
  readonly nodeId: number;
  /** The broker's advertised host name. */
  readonly host: string;
  /** The broker's advertised port. */
  readonly port: number;
}

export class Coordinators {
  readonly #send: SendFindCoordinator;
  readonly #pending = new Map<string, Promise<Coordinator>>();
  readonly #known = new Map<string, Coordinator>();
  readonly #used = new Set<string>();

  constructor(send: SendFindCoordinator) {
    this.#send = send;
  }

  /** Returns the cached coordinator without sending a request. */
  known(kind: CoordinatorType, key: string): Coordinator | undefined {
    const id = idOf(kind, key);
    this.#used.add(id);
    return this.#known.get(id);
  }

  /** Evicts the coordinators that no request has used since the previous call. */
  evictUnused(): void {
    for (const id of this.#known.keys()) if (!this.#used.has(id)) this.#known.delete(id);
    this.#used.clear();
  }

  /** Returns the coordinator, looking it up if needed. Rejects with a retriable error while none is available. */
  async of(kind: CoordinatorType, key: string): Promise<Coordinator> {
    const id = idOf(kind, key);
    const known = this.#known.get(id);
    if (known !== undefined) return known;
    const pending = getOrCreate(this.#pending, id, () => this.#find(kind, key));
    const isCurrent = (): boolean => this.#pending.get(id) === pending;
    try {
      const found = await pending;
      if (isCurrent()) this.#known.set(id, found);
      return found;
    } finally {
      if (isCurrent()) this.#pending.delete(id);
    }
  }

  /** Looks up the coordinator again. Other callers keep using the cached one in the meantime. */
  async refresh(kind: CoordinatorType, key: string): Promise<Coordinator> {
    const found = await this.#find(kind, key);
    this.#known.set(idOf(kind, key), found);
    return found;
  }

  invalidate(kind: CoordinatorType, key: string): void {
    this.#known.delete(idOf(kind, key));
    this.#pending.delete(idOf(kind, key));
  }

  async #find(kind: CoordinatorType, key: string): Promise<Coordinator> {
    const keyType = keyTypes[kind];
    const response = await this.#send((version) =>
      version >= 4 ? { keyType, coordinatorKeys: [key] } : { keyType, key },
    );
    const what = `Cannot find the coordinator for ${kind} ${key}`;
    throwIfError(what, response.errorCode, response.errorMessage);
    const found = response.coordinators.length > 0 ? response.coordinators.find((one) => one.key === key) : response;
    if (found === undefined)
      throw new KafkaError('PROTOCOL_ERROR', `${what}: the FindCoordinator response has no entry for it`);
    throwIfError(what, found.errorCode, found.errorMessage);
    return { nodeId: found.nodeId, host: found.host, port: found.port };
  }
}

function idOf(kind: CoordinatorType, key: string): string {
  return `${kind} ${key}`;
}
