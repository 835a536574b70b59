/**
 * Lets a worker connect through its parent's `Network`, with one message port per connection. The parent adds TLS, so
 * the worker needs no private key and uses rotated certificates. The relay has no flow control, because a Kafka client
 * limits its requests in flight and the size of their responses.
 */
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import type { ConnectOptions, Network, Socket, SocketHandlers } from '@tidelog/base';
import { postBytes } from './port-stream.ts';

type Command = Uint8Array | 'pause' | 'resume' | 'end';

type SocketEvent =
  | Uint8Array
  | { readonly kind: 'open' }
  | { readonly kind: 'close'; readonly reason: { readonly message: string; readonly code: unknown } | undefined };

/** Runs in the parent. Connects, and relays between the socket and the port until either closes. */
export function relaySocket(port: MessagePort, network: Network, options: ConnectOptions): void {
  const socket = network.connect(options);
  const post = (event: SocketEvent): void => port.postMessage(event, []);
  socket.handle({
    onOpen: () => post({ kind: 'open' }),
    onData: (chunk) => postBytes(port, chunk),
    onClose: (error) => {
      post({ kind: 'close', reason: error && { message: error.message, code: Reflect.get(error, 'code') } });
      port.close();
    },
  });
  port.on('message', (command: Command) => {
    if (typeof command === 'string') socket[command]();
    else socket.write([bufferOf(command)]);
  });
  port.on('close', () => socket.destroy());
}

/** Runs in the worker. `connect` must pass its arguments to {@link relaySocket} in the parent. */
export function relayedNetwork(connect: (port: MessagePort, options: ConnectOptions) => void): Network {
  return {
    listen: () => Promise.reject(new Error('a worker cannot listen for connections')),
    connect: (options) => {
      const { port1, port2 } = new MessageChannel();
      connect(port2, options);
      return relayedSocket(port1, options);
    },
  };
}

function relayedSocket(port: MessagePort, address: ConnectOptions): Socket {
  let handlers: SocketHandlers | undefined;
  let isDestroyed = false;
  let closeReason: Error | undefined;
  const post = (command: Command): void => port.postMessage(command, []);
  port.on('message', (event: SocketEvent) => {
    if (isDestroyed) return;
    if (event instanceof Uint8Array) handlers?.onData(bufferOf(event));
    else if (event.kind === 'open') handlers?.onOpen?.();
    else closeReason = event.reason && Object.assign(new Error(event.reason.message), event.reason);
  });
  port.on('close', () => handlers?.onClose(closeReason));
  return {
    remoteAddress: address.host,
    remotePort: address.port,
    bufferedBytes: 0,
    handle: (given) => void (handlers = given),
    write: (pieces) => postBytes(port, Buffer.concat(pieces)),
    pause: () => post('pause'),
    resume: () => post('resume'),
    end: () => post('end'),
    destroy: (reason) => {
      if (!isDestroyed) closeReason ??= reason;
      isDestroyed = true;
      port.close();
    },
  };
}

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
