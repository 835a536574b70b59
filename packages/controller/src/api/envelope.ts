/**
 * Handles Envelope v0 (KIP-590), in which a broker forwards a client's request with the client's principal and address.
 * The embedded request is dispatched like a direct one, and its complete response is returned in the envelope.
 *
 * Rejects envelopes that are not from a broker, APIs that cannot be forwarded, and malformed principals.
 */
import { Chunks, type Clock, type RateLimitedLog } from '@tidelog/base';
import { bind, handler, type BoundHandler, type Dispatcher, type RequestContext } from '@tidelog/net';
import { apiByKey, DefaultPrincipalData, Envelope, ErrorCode, ProtocolError, type RequestOf } from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '@tidelog/security';
import { pipelined, type ControllerDeps } from './controller-deps.ts';

export interface EnvelopeDeps {
  readonly controller: ControllerDeps['controller'];
  readonly authorizer: Authorizer;
  readonly dispatcher: Dispatcher;
  readonly log: RateLimitedLog;
  readonly clock: Clock;
}

interface EnvelopeResponse {
  readonly responseData: Buffer | null;
  readonly errorCode: ErrorCode;
}

/** The APIs that a broker may forward to the controller. */
const forwardable: ReadonlySet<string> = new Set([
  'CreateTopics',
  'DeleteTopics',
  'CreatePartitions',
  'AlterConfigs',
  'IncrementalAlterConfigs',
  'AlterPartitionReassignments',
  'ListPartitionReassignments',
  'ElectLeaders',
  'UpdateFeatures',
  'UnregisterBroker',
  'UnregisterController',
  'AlterClientQuotas',
  'AlterUserScramCredentials',
  'CreateAcls',
  'DeleteAcls',
  'CreateDelegationToken',
  'RenewDelegationToken',
  'ExpireDelegationToken',
  'DescribeQuorum',
  'AddRaftVoter',
  'RemoveRaftVoter',
  'DescribeBalancer',
  'AlterBalancer',
  'PromoteCluster',
  'RestoreTopic',
]);
/**
 * APIs whose response is passed on even if this node has lost leadership in the meantime, as it does when it removes
 * itself as a voter. The response is still valid, because the Raft layer responds only after the change commits.
 * Retrying on the next controller would be unsafe, because it could remove a voter that has since been added again.
 */
const neverRetried: ReadonlySet<string> = new Set(['AddRaftVoter', 'RemoveRaftVoter']);
const requestMinBytes = 8;
/** The size of the response's length prefix, which is omitted inside an envelope. */
const lengthBytes = 4;
const versionBytes = 2;
const ipv4Bytes = 4;
const ipv6Bytes = 16;

const envelope = handler(
  Envelope,
  [0, 0],
  async (deps: EnvelopeDeps, request, context): Promise<EnvelopeResponse> => {
    const { controller, authorizer } = deps;
    const activation = controller.activation();
    if (activation !== undefined) await activation;
    const epoch = controller.activeEpoch;
    if (epoch === undefined) return rejected(ErrorCode.NOT_CONTROLLER);
    // Only brokers may send envelopes, because an envelope can impersonate any principal.
    if (!context.isPrivileged || !authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource)) {
      return rejected(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    }
    const response = await open(deps, request, context);
    if (controller.activeEpoch === epoch || neverRetried.has(nameOf(request) ?? '')) return response;
    // Leadership changed. Return NOT_CONTROLLER as the envelope's error, so that the broker retries instead of passing
    // the error to the client.
    return rejected(ErrorCode.NOT_CONTROLLER);
  },
  pipelined,
);

export function envelopeHandler(deps: EnvelopeDeps): BoundHandler {
  return bind(envelope, deps);
}

function rejected(errorCode: ErrorCode): EnvelopeResponse {
  return { responseData: null, errorCode };
}

type EnvelopeRequest = RequestOf<typeof Envelope>;

/** Returns the API name of the embedded request, or undefined if it is unknown or truncated. */
function nameOf({ requestData }: EnvelopeRequest): string | undefined {
  return requestData.length < requestMinBytes ? undefined : apiByKey(requestData.readInt16BE(0))?.name;
}

async function open(deps: EnvelopeDeps, request: EnvelopeRequest, context: RequestContext): Promise<EnvelopeResponse> {
  const user = userOf(request.requestPrincipal);
  if (user === undefined) return rejected(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE);
  const remoteAddress = addressOf(request.clientHostAddress);
  if (remoteAddress === undefined || !forwardable.has(nameOf(request) ?? ''))
    return rejected(ErrorCode.INVALID_REQUEST);
  return dispatch(deps, request.requestData, { user, remoteAddress, context });
}

interface Sender {
  readonly user: Pick<RequestContext, 'principal' | 'isByToken'>;
  readonly remoteAddress: string;
  /** The context of the Envelope request itself. */
  readonly context: RequestContext;
}

function dispatch(
  { dispatcher, log, clock }: EnvelopeDeps,
  requestData: Buffer,
  sender: Sender,
): Promise<EnvelopeResponse> {
  const { user, remoteAddress, context } = sender;
  const { connectionId, listenerName } = context;
  return new Promise((resolve) => {
    const abort = (errorCode: ErrorCode): void => {
      for (const onClose of call.abandon()) onClose();
      resolve(rejected(errorCode));
    };
    const owner = {
      peer: { connectionId, listenerName, remoteAddress, ...user, isPrivileged: false },
      get closed() {
        return context.closed;
      },
      onDisconnect: (callback: () => void) => context.onDisconnect(callback),
      onCallAdvanced: () => {
        if (!call.done) return;
        const responseData = Buffer.concat(call.response).subarray(lengthBytes);
        resolve({ responseData, errorCode: ErrorCode.NONE });
      },
      onCallFailed: (_call: unknown, stage: string, error: unknown) => {
        log.write('warn', stage, { ...user, api: call.apiName }, `a forwarded request failed: ${String(error)}`);
        abort(stage === 'decode' ? ErrorCode.INVALID_REQUEST : ErrorCode.UNKNOWN_SERVER_ERROR);
      },
    };
    let call: ReturnType<Dispatcher['open']>;
    try {
      call = dispatcher.open(Chunks.of(requestData), owner, context.receivedAt);
    } catch {
      // The embedded request has a malformed header or an unsupported version.
      resolve(rejected(ErrorCode.UNSUPPORTED_VERSION));
      return;
    }
    context.onClose(() => abort(ErrorCode.REQUEST_TIMED_OUT));
    call.start(clock.monotonic());
  });
}

/** Decodes a versioned DefaultPrincipalData into a principal such as `User:alice`. Returns undefined if malformed. */
function userOf(bytes: Buffer | null): Sender['user'] | undefined {
  if (bytes === null || bytes.length < versionBytes) return undefined;
  try {
    const version = bytes.readInt16BE(0);
    const { type, name, tokenAuthenticated } = DefaultPrincipalData.decode(Chunks.of(bytes), version, versionBytes);
    return { principal: `${type}:${name}`, isByToken: tokenAuthenticated };
  } catch (error) {
    if (error instanceof ProtocolError || error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Formats a 4-byte IPv4 or 16-byte IPv6 address. Returns undefined for any other length. */
function addressOf(bytes: Buffer): string | undefined {
  if (bytes.length === ipv4Bytes) return bytes.join('.');
  if (bytes.length !== ipv6Bytes) return undefined;
  const groups = Array.from({ length: ipv6Bytes / 2 }, (_, group) => bytes.readUInt16BE(group * 2).toString(16));
  return groups.join(':');
}
