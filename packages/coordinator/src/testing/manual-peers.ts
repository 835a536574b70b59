import { must } from '@tidelog/base';
import type { PeerConnection, PeerConnections } from '@tidelog/net';
import type { Api, ResponseInputOf } from '@tidelog/protocol';

interface PeerRequest {
  readonly brokerId: number;
  readonly name: string;
  readonly request: unknown;
  readonly options: unknown;
  readonly resolve: (response: never) => void;
  readonly reject: (error: Error) => void;
}

/** Other nodes, for which the test responds in the order of the requests. */
export class ManualPeers implements PeerConnections {
  readonly inFlight: PeerRequest[] = [];

  to(brokerId: number): PeerConnection {
    return {
      send: ({ name }, request, options) =>
        new Promise(
          (resolve, reject) => void this.inFlight.push({ brokerId, name, request, options, resolve, reject }),
        ),
      close: () => undefined,
    };
  }

  respond<A extends Api>(api: A, response: Partial<ResponseInputOf<A>>): void {
    const oldest = this.inFlight.shift();
    if (oldest?.name !== api.name) throw new Error(`expected a ${api.name} request, but found ${oldest?.name}`);
    oldest.resolve(response as never);
  }

  loseResponse(): void {
    must(this.inFlight.shift(), 'a request in flight').reject(new Error('the connection was closed'));
  }
}
