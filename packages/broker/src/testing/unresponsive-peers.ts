/** The real `Peers`, with connections to hosts that have crashed. A request never completes and never times out. */
import { NetworkError, type PeerConnection } from '@tidelog/net';
import { Peers } from '../peers.ts';

export class UnresponsivePeers extends Peers {
  /** What has happened on all connections, in order: `connect <host>`, the name of a request's API, or `close`. */
  readonly events: string[];

  constructor() {
    const events: string[] = [];
    super({ listenerName: 'PLAINTEXT', connect: ({ host }) => connectTo(host, events) });
    this.events = events;
  }
}

function connectTo(host: string, events: string[]): PeerConnection {
  const { promise, reject } = Promise.withResolvers<never>();
  events.push(`connect ${host}`);
  return {
    send: ({ name }) => {
      events.push(name);
      return promise;
    },
    close: () => {
      events.push('close');
      reject(new NetworkError('closed', `the connection to ${host} was closed locally`));
    },
  };
}
