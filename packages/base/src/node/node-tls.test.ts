import { connect } from 'node:net';
import type { TlsOptions } from 'node:tls';
import { expect, test } from 'vitest';
import { testNetworkContract } from '../testing/network-contract.ts';
import { NodeNetwork } from './node-network.ts';
import { testCa, testClient, testNode } from '../testing/certificates.ts';
import type { ListeningSocket, Network, Socket } from '../world/world.ts';
import { pause } from '../testing/loop-time.ts';

const node = new NodeNetwork();
const trusting = { ca: testCa };
const mutual = { ...testNode, ...trusting, requestCert: true };
const ignored = { onData: () => undefined };

/** A network that uses mutual TLS and passes connections to the listener after the handshake. */
const secured: Network = {
  listen: (options, onConnection) =>
    node.listen({ ...options, tls: () => mutual }, (socket) => {
      socket.handle({ ...ignored, onOpen: () => onConnection(socket), onClose: () => undefined });
    }),
  connect: (options) => node.connect({ ...options, tls: { ...trusting, ...testClient } }),
};

testNetworkContract('node network with TLS', () => ({
  network: secured,
  host: 'localhost',
  advance: () => pause(5),
}));

interface Outcome {
  readonly subject?: string | undefined;
  readonly code?: string | undefined;
}

test('reads from a TLS client are limited per event loop iteration', async () => {
  const bytes = 4 << 20;
  const turns: number[] = [];
  let ofTurn = 0;
  const endTurn = (): void => {
    turns.push(ofTurn);
    ofTurn = 0;
  };
  const listening = await node.listen({ host: '127.0.0.1', port: 0, tls: () => mutual }, (socket) => {
    const onData = ({ length }: Buffer): void => {
      if (ofTurn === 0) setImmediate(endTurn);
      ofTurn += length;
    };
    socket.handle({ onData, onClose: () => undefined });
  });
  const client = dial(listening, { ...trusting, ...testClient });
  client.write([Buffer.alloc(bytes)]);
  await until(() => turns.reduce((sum, turn) => sum + turn, 0) === bytes);
  expect(Math.max(...turns)).toBeLessThan(300_000);
  client.destroy();
  await listening.close();
});

/** Starts a TLS listener that records each connection's certificate subject or error code. */
async function listen(tls: () => TlsOptions) {
  const outcomes: Outcome[] = [];
  const sockets: Socket[] = [];
  let text = '';
  const listening = await node.listen({ host: '127.0.0.1', port: 0, tls }, (socket) => {
    sockets.push(socket);
    socket.handle({
      onData: (chunk) => (text += chunk.toString()),
      onOpen: (peer) => outcomes.push({ subject: peer?.certificate?.subject }),
      onClose: (reason: NodeJS.ErrnoException | undefined) => outcomes.push({ code: reason?.code }),
    });
  });
  const close = async (): Promise<void> => {
    for (const socket of sockets) socket.destroy();
    await listening.close();
  };
  return { listening, outcomes, received: () => text, close };
}

const until = async (condition: () => boolean): Promise<void> => {
  for (let i = 0; i < 2000 && !condition(); i++) await pause(5);
  expect(condition()).toBe(true);
};

function dial({ port }: ListeningSocket, tls: NonNullable<Parameters<Network['connect']>[0]['tls']>): Socket {
  const socket = node.connect({ host: 'localhost', port, tls });
  socket.handle({ ...ignored, onClose: () => undefined });
  return socket;
}

const alice = { subject: 'C=DE\nO=Acme\\, Inc.\nOU=Billing\nCN=alice' };
const anonymous = { subject: undefined };
const noCertificate = { code: 'ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE' };
const untrusted = { code: 'SELF_SIGNED_CERT_IN_CHAIN' };

test.each([
  ['required', mutual, [alice, noCertificate, untrusted]],
  ['requested', { ...mutual, rejectUnauthorized: false }, [alice, anonymous, untrusted]],
  ['not requested', testNode, [anonymous, anonymous, anonymous]],
])('the listener identifies clients correctly when a client certificate is %s', async (_, options, expected) => {
  let trusted = testCa;
  const { listening, outcomes, close } = await listen(() => ({ ...options, ca: trusted }));
  const clients: Socket[] = [];
  for (const own of [testClient, {}, testClient]) {
    if (clients.length === 2) trusted = testNode.cert;
    clients.push(dial(listening, { ...trusting, ...own }));
    await until(() => outcomes.length === clients.length);
  }
  expect(outcomes).toEqual(expected);
  for (const client of clients) client.destroy();
  await close();
});

test.each([
  ['plaintext', '0000000f00120000000000010003666f6f', 'ERR_SSL_WRONG_VERSION_NUMBER'],
  ['HTTP', Buffer.from('GET / HTTP/1.1\r\n\r\n').toString('hex'), 'ERR_SSL_HTTP_REQUEST'],
  ['nothing', '', 'ERR_TLS_HANDSHAKE_TIMEOUT'],
  ['half a handshake', '16030102010001fc0303', 'ERR_TLS_HANDSHAKE_TIMEOUT'],
])('the listener closes the connection with an error if the client sends %s', async (_, hex, code) => {
  const handshakeTimeout = code === 'ERR_TLS_HANDSHAKE_TIMEOUT' ? 200 : 600_000;
  const { listening, outcomes, close } = await listen(() => ({ ...mutual, handshakeTimeout }));
  const client = connect(listening.port, '127.0.0.1').on('error', () => undefined);
  client.write(Buffer.from(hex, 'hex'));
  await until(() => outcomes.length === 1);
  expect(outcomes).toEqual([{ code }]);
  await until(() => client.destroyed || client.readableEnded);
  await close();
});

test.each([
  { when: 'during the TLS handshake is an error', sent: [0x16, 3], code: 'ECONNRESET' },
  { when: 'before the first byte is not an error', sent: [], code: undefined },
])('a disconnect $when', async ({ sent, code }) => {
  const { listening, outcomes, close } = await listen(() => mutual);
  const client = connect(listening.port, '127.0.0.1', () => client.end(Buffer.from(sent)));
  await until(() => outcomes.length === 1);
  expect(outcomes).toEqual([{ code }]);
  await close();
});

test('new TLS options apply to new connections and do not affect open ones', async () => {
  let options = { ...mutual, rejectUnauthorized: true };
  const { listening, outcomes, received, close } = await listen(() => options);
  const first = dial(listening, { ...trusting, ...testClient });
  await until(() => outcomes.length === 1);
  options = { ...options, ca: testNode.cert };
  dial(listening, { ...trusting, ...testClient });
  await until(() => outcomes.length === 2);
  expect(outcomes[1]?.code).toBe('SELF_SIGNED_CERT_IN_CHAIN');
  first.write([Buffer.from('still here')]);
  await until(() => received() === 'still here');
  first.destroy();
  await close();
});
