/**
 * The network transport between quorum members. Fetch long polls use separate connections, because responses arrive in
 * request order and a Vote request must not be blocked by a pending Fetch.
 */
import type { Connections } from '@tidelog/net';
import { Fetch, type Api, type ResponseOf } from '@tidelog/protocol';
import type { Transport, TransportCall } from '@tidelog/raft';
import type { Traffic } from './counted-network.ts';

export interface RaftTransportOptions {
  readonly longPolls: Connections;
  readonly others: Connections;
  readonly traffic: Traffic;
}

export class RaftTransport implements Transport {
  readonly #options: RaftTransportOptions;

  constructor(options: RaftTransportOptions) {
    this.#options = options;
  }

  async send<A extends Api>(call: TransportCall<A>): Promise<ResponseOf<A>> {
    const { to, api, request, timeoutMs } = call;
    const { longPolls, others, traffic } = this.#options;
    traffic.requests++;
    const response = await (api.key === Fetch.key ? longPolls : others).send(to, api, request, { timeoutMs });
    traffic.responses++;
    return response;
  }
}
