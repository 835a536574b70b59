/** Probes an address: first whether it accepts TCP connections, then whether a Kafka broker responds there. */
import { connect, type Socket } from 'node:net';
import { connect as connectWithTls } from 'node:tls';
import { KafkaError, routeTo, type Kafka } from '@tidelog/client';
import { addressText, type Address, type ProbeResult } from '@tidelog/operations';
import {
  DescribeCluster,
  DescribeConfigs,
  ErrorCode,
  errorName,
  SaslHandshake,
  type ResponseOf,
} from '@tidelog/protocol';
import { withClient, type CommonFlags } from '../support/common-options.ts';

export type Described = ResponseOf<typeof DescribeCluster>;

export interface AddressReport {
  readonly probe: ProbeResult;
  readonly described?: Described;
  readonly matchesId?: boolean | undefined;
  readonly settings?: ReadonlyMap<string, string>;
}

/** The time limit for each probe. Even a broker on another continent responds within one second. */
const probeTimeoutMs = 5000;
const brokerResourceType = 4;

/** Probes an address. If `brokerId` is given, also checks that the responding broker has that ID. */
export async function probeAddress(address: Address, flags: CommonFlags, brokerId?: number): Promise<AddressReport> {
  const timeoutMs = Math.min(probeTimeoutMs, Number(flags.timeout));
  const unreachable = await probeTcp(address, timeoutMs);
  if (unreachable !== undefined) return { probe: unreachable };
  const own = { ...flags, bootstrapServer: addressText(address), timeout: String(timeoutMs) };
  return await withClient(own, async (kafka) => {
    try {
      return await probeBroker(kafka, brokerId);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      return { probe: await detectProtocol(kafka, address, { error, timeoutMs }) };
    }
  });
}

async function probeBroker(kafka: Kafka, brokerId: number | undefined): Promise<AddressReport> {
  const request = { includeClusterAuthorizedOperations: false, includeFencedBrokers: true };
  const described = await kafka.cluster.requestOnce(routeTo.anyBroker, DescribeCluster, request);
  if (described.errorCode === ErrorCode.MISMATCHED_ENDPOINT_TYPE) return { probe: { kind: 'controller' } };
  if (described.errorCode !== ErrorCode.NONE) {
    const message = described.errorMessage ?? errorName(described.errorCode);
    return { probe: { kind: 'failed', message } };
  }
  const probe = { kind: 'ok', clusterId: described.clusterId } as const;
  if (brokerId === undefined) return { probe, described };
  // Check the broker's ID by requesting that ID's configuration. A broker describes only its own configuration and
  // rejects requests for other broker IDs.
  const resources = [{ resourceType: brokerResourceType, resourceName: String(brokerId), configurationKeys: null }];
  const { results } = await kafka.cluster.requestOnce(routeTo.anyBroker, DescribeConfigs, { resources });
  const { errorCode, configs = [] } = results[0] ?? {};
  const settings = new Map(configs.map(({ name, value }) => [name, value ?? '']));
  const matchesId = errorCode === ErrorCode.NONE ? true : errorCode === ErrorCode.INVALID_REQUEST ? false : undefined;
  return { probe, described, matchesId, settings };
}

/** Returns the reason why a TCP connection fails, or undefined if it succeeds. */
async function probeTcp(address: Address, timeoutMs: number): Promise<ProbeResult | undefined> {
  const { error, socket } = await open(() => connect(address), 'connect', timeoutMs);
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
      return { kind: 'timeout' };
    default:
      return { kind: 'failed', message: error };
  }
}

/** Identifies the protocol at an address after a Kafka request to it has failed. */
async function detectProtocol(
  kafka: Kafka,
  address: Address,
  { error, timeoutMs }: { readonly error: KafkaError; readonly timeoutMs: number },
): Promise<ProbeResult> {
  if (error.code === 'SASL_AUTHENTICATION_FAILED') return { kind: 'authenticationFailed', message: error.message };
  if (error.code === 'TIMED_OUT' || error.code === 'REQUEST_TIMED_OUT') return { kind: 'timeout' };
  const { mechanisms } = await kafka.cluster
    .requestOnce(routeTo.anyBroker, SaslHandshake, { mechanism: '' })
    .catch(() => ({ mechanisms: [] }));
  if (mechanisms.length > 0) return { kind: 'sasl', mechanisms };
  if (await servesHttp(address, timeoutMs)) return { kind: 'http' };
  const options = { ...address, rejectUnauthorized: false };
  const secure = await open(() => connectWithTls(options), 'secureConnect', timeoutMs);
  secure.socket.destroy();
  // A TLS server that requires a client certificate responds with a TLS alert.
  if (secure.error === undefined || secure.error.includes('ALERT')) return { kind: 'tls' };
  return { kind: 'failed', message: error.message };
}

async function servesHttp(address: Address, timeoutMs: number): Promise<boolean> {
  const { error, socket } = await open(() => connect(address), 'connect', timeoutMs);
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
