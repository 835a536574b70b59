/** Counts bytes and requests on outbound quorum connections, for Kafka's Raft channel metrics. */
import type { Metrics, Network, Socket } from '@tidelog/base';

export interface Traffic {
  incomingBytes: number;
  outgoingBytes: number;
  requests: number;
  responses: number;
}

export function raftTraffic(metrics: Metrics): Traffic {
  const traffic: Traffic = { incomingBytes: 0, outgoingBytes: 0, requests: 0, responses: 0 };
  const counts = {
    incoming_byte: ['Bytes received from other quorum members.', () => traffic.incomingBytes],
    outgoing_byte: ['Bytes sent to other quorum members.', () => traffic.outgoingBytes],
    request: ['Requests sent to other quorum members.', () => traffic.requests],
    response: ['Responses received from other quorum members.', () => traffic.responses],
  } as const;
  for (const [name, [help, read]] of Object.entries(counts)) {
    metrics.counterOf({ name: `kafka_server_raftchannelmetrics_${name}_total`, help }, read);
  }
  return traffic;
}

export function countedNetwork(network: Network, traffic: Traffic): Network {
  return {
    listen: (options, onConnection) => network.listen(options, onConnection),
    connect: (options) => countedSocket(network.connect(options), traffic),
  };
}

function countedSocket(socket: Socket, traffic: Traffic): Socket {
  const handle = socket.handle.bind(socket);
  const write = socket.write.bind(socket);
  return Object.assign(socket, {
    handle: (handlers: Parameters<Socket['handle']>[0]) => {
      const onData = (chunk: Buffer): void => {
        traffic.incomingBytes += chunk.length;
        handlers.onData(chunk);
      };
      handle({ ...handlers, onData });
    },
    write: (pieces: readonly Uint8Array[]) => {
      for (const piece of pieces) traffic.outgoingBytes += piece.length;
      write(pieces);
    },
  });
}
