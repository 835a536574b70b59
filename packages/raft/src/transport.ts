/**
 * The interface through which a Raft node sends requests to its peers. The server implements it on its connection pool,
 * and the simulator on its simulated network.
 *
 * The transport negotiates API versions; Fetch needs version 15 or later. A rejected promise means that the outcome is
 * unknown, because the peer may have processed the request.
 */
import type { Api, RequestInputOf, ResponseOf } from '@tidelog/protocol';
import type { PeerAddress } from './core/voters/replica-key.ts';

/** The address of a peer. A negative node ID denotes a bootstrap server whose ID is not known yet. */
export type Destination = PeerAddress;

export interface Transport {
  send<A extends Api>(call: TransportCall<A>): Promise<ResponseOf<A>>;
}

export interface TransportCall<A extends Api> {
  readonly to: Destination;
  readonly api: A;
  readonly request: RequestInputOf<A>;
  readonly timeoutMs: number;
  /** Called when a part of the response has arrived. */
  readonly onProgress?: (() => void) | undefined;
}
