/** Probes an address: first whether it accepts TCP connections, then whether a Kafka broker responds there. */
import { connect, type Socket } from 'node:net';
import { connect as connectWithTls } from 'node:tls';
import { routeTo, type Kafka } from '@tidelog/client';
import { addressText, isolatedLookup } from '@tidelog/base';
import { queryBroker, type Address, type AddressReport, type ProbeResult } from '@tidelog/operations';
import { ApiVersions, SaslHandshake } from '@tidelog/protocol';
import { createClient } from '../support/admin.ts';
import type { CommonFlags } from '../support/common-options.ts';

/** The time limit for each request. A broker needs up to 1.5 seconds to probe a peer that does not respond. */
export const probeTimeoutMs = 4000;

export async function probeAddress(address: Address, flags: CommonFlags): Promise<AddressReport> {
  const timeoutMs = Math.min(probeTimeoutMs, Number(flags.timeout));
  const unreachable = await probeTcp(address, timeoutMs);
  if (unreachable !== undefined) return { probe: unreachable };
  await using kafka = createClient(addressText(address), timeoutMs, flags);
  const found = await queryBroker(kafka.cluster);
  const { probe } = found;
  if (probe.kind === 'timeout') return { probe: { ...probe, isConnected: true } };
  if (probe.kind !== 'failed' && probe.kind !== 'tlsFailed') return found;
  const mismatch = await detectProtocol(kafka, address, flags, timeoutMs);
  if (mismatch !== undefined) return { probe: mismatch };
  // A broker that waits for the quorum responds to ApiVersions, and closes the connection on any other request.
  const isStarting =
    /closed the connection(?! immediately)/.test(probe.message) && (await servesApiVersions(address, flags, timeoutMs));
  return isStarting ? { probe: { kind: 'starting' } } : found;
}

async function servesApiVersions(
  address: Address,
  { tls }: Pick<CommonFlags, 'tls'>,
  timeoutMs: number,
): Promise<boolean> {
  await using kafka = createClient(addressText(address), timeoutMs, { tls });
  return await kafka.cluster.requestOnce(routeTo.anyBroker, ApiVersions, {}, { maxVersion: 2 }).then(
    () => true,
    () => false,
  );
}

/** Returns the reason why a TCP connection fails, or undefined if it succeeds. */
async function probeTcp(address: Address, timeoutMs: number): Promise<ProbeResult | undefined> {
  const { error, socket } = await open(() => connect({ ...address, lookup: isolatedLookup }), 'connect', timeoutMs);
  socket.destroy();
  switch (error) {
    case undefined:
      return undefined;
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return { kind: 'unknownHost' };
    case 'ECONNREFUSED':
      return { kind: 'connectionRefused' };
    case 'ETIMEDOUT':
    case 'EHOSTUNREACH':
    case 'ENETUNREACH':
      return { kind: 'timeout' };
    default:
      return { kind: 'failed', message: error };
  }
}

/** Identifies the protocol at an address after a Kafka request to it has failed. Returns undefined if it cannot. */
async function detectProtocol(
  kafka: Kafka,
  address: Address,
  { tls, sasl }: CommonFlags,
  timeoutMs: number,
): Promise<ProbeResult | undefined> {
  const { mechanisms } = await kafka.cluster
    .requestOnce(routeTo.anyBroker, SaslHandshake, { mechanism: '' })
    .catch(() => ({ mechanisms: [] }));
  if (sasl === undefined && mechanisms.length > 0) return { kind: 'sasl', mechanisms };
  if (await servesHttp(address, timeoutMs)) return { kind: 'http' };
  const options = { ...address, lookup: isolatedLookup, rejectUnauthorized: false };
  const secure = await open(() => connectWithTls(options), 'secureConnect', timeoutMs);
  secure.socket.destroy();
  // A TLS server that requires a client certificate responds with a TLS alert.
  const servesTls = secure.error === undefined || secure.error.includes('ALERT');
  if (tls === undefined) return servesTls ? { kind: 'tls' } : undefined;
  // A TLS listener at its connection limit ends a handshake too, so only a plaintext response is proof.
  return !servesTls && (await servesApiVersions(address, {}, timeoutMs)) ? { kind: 'plaintext' } : undefined;
}

async function servesHttp(address: Address, timeoutMs: number): Promise<boolean> {
  const { error, socket } = await open(() => connect({ ...address, lookup: isolatedLookup }), 'connect', timeoutMs);
  if (error !== undefined) return false;
  socket.on('error', () => undefined).write('HEAD / HTTP/1.0\r\n\r\n');
  const probe = await new Promise<string>((done) => {
    socket.once('data', (data) => done(data.toString('latin1')));
    socket.once('close', () => done(''));
    socket.setTimeout(timeoutMs, () => done(''));
  });
  socket.destroy();
  return probe.startsWith('HTTP/');
}

interface Opened {
  readonly socket: Socket;
  /** The error code, the message of an error without a code, or undefined if the connection succeeded. */
  readonly error: string | undefined;
}

function open(make: () => Socket, event: 'connect' | 'secureConnect', timeoutMs: number): Promise<Opened> {
  return new Promise((done) => {
    const socket = make();
    socket.once(event, () => done({ socket, error: undefined }));
    socket.on('error', (error: NodeJS.ErrnoException) => done({ socket, error: error.code ?? error.message }));
    socket.once('close', () => done({ socket, error: 'closed' }));
    socket.setTimeout(timeoutMs, () => done({ socket, error: 'ETIMEDOUT' }));
  });
}
