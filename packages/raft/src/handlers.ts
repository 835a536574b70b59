/**
 * The handlers for the Raft RPCs, which the server's dispatcher calls. `fetch` serves both voters and observers.
 * Requests with the wrong cluster ID or for another partition are rejected before they reach the core.
 */
import { Chunks } from '@tidelog/base';
import { Semaphore } from '@tidelog/log';
import {
  ErrorCode,
  type AddRaftVoter,
  type Api,
  type BeginQuorumEpoch,
  type DescribeQuorum,
  type EndQuorumEpoch,
  type Fetch,
  type FetchSnapshot,
  type RemoveRaftVoter,
  type RequestOf,
  type ResponseInputOf,
  type UpdateRaftVoter,
  type Vote,
} from '@tidelog/protocol';
import type { OutboundResponse, ReadRange, ServedRequest } from './core/messages.ts';
import type { OffsetAndEpoch } from './core/epoch-cache.ts';
import { isDescribeRequestFor, writeDescribeResponse } from './rpc/describe-quorum.ts';
import { readSnapshotRequest, writeSnapshotResponse } from './rpc/fetch-snapshot.ts';
import { readFetchRequest, rejectFetchRequest, writeFetchResponse } from './rpc/fetch.ts';
import { readBeginRequest, readEndRequest, writeEpochResponse } from './rpc/quorum-epochs.ts';
import { readVoteRequest, writeVoteResponse } from './rpc/vote.ts';
import {
  readAddRequest,
  readRemoveRequest,
  readUpdateRequest,
  writeChangeResponse,
  writeUpdateResponse,
} from './rpc/voters.ts';

export interface RaftRequestContext {
  readonly apiVersion: number;
  /** The listener that received the request. The response gives the leader's address on the same listener. */
  readonly listenerName: string;
  /** True once the connection has closed. Disk reads that have not started are then skipped. */
  readonly closed?: boolean;
}

export type RaftHandler<A extends Api> = (
  request: RequestOf<A>,
  context: RaftRequestContext,
) => Promise<ResponseInputOf<A>>;

export interface RaftHandlers {
  readonly vote: RaftHandler<typeof Vote>;
  readonly beginQuorumEpoch: RaftHandler<typeof BeginQuorumEpoch>;
  readonly endQuorumEpoch: RaftHandler<typeof EndQuorumEpoch>;
  readonly fetch: RaftHandler<typeof Fetch>;
  readonly fetchSnapshot: RaftHandler<typeof FetchSnapshot>;
  readonly addRaftVoter: RaftHandler<typeof AddRaftVoter>;
  readonly removeRaftVoter: RaftHandler<typeof RemoveRaftVoter>;
  readonly updateRaftVoter: RaftHandler<typeof UpdateRaftVoter>;
  readonly describeQuorum: RaftHandler<typeof DescribeQuorum>;
}

export type CancelableRead = ReadRange & { readonly isCanceled: () => boolean };

/** The operations that the handlers need from the Raft node. */
export interface RequestServer {
  readonly clusterId: string;
  wallNow(): number;
  /** Passes a request to the core and resolves with its response. */
  serve<K extends ServedRequest['kind']>(
    request: Extract<ServedRequest, { kind: K }>,
    listenerName: string,
  ): Promise<ResponseTo<K>>;
  /** Reads the records for a Fetch response. Resolves to undefined if leadership was lost or the read failed. */
  readRecords(range: CancelableRead, epoch: number): Promise<Chunks | undefined>;
  readSnapshot(range: { id: OffsetAndEpoch; position: number; maxBytes: number }): Promise<SnapshotBytes>;
}

export type ResponseTo<K extends ServedRequest['kind']> = Extract<OutboundResponse, { kind: K }>;

export interface SnapshotBytes {
  readonly error: ErrorCode;
  readonly size: number;
  readonly bytes: Buffer;
}

const noBytes: SnapshotBytes = { error: ErrorCode.NONE, size: 0, bytes: Buffer.alloc(0) };
/** No budget counts a chunk of a snapshot until it has been read. */
const maxSnapshotReads = 4;

export function createHandlers(server: RequestServer): RaftHandlers {
  const snapshotReads = new Semaphore(maxSnapshotReads);
  const isForeign = (clusterId: string | null): boolean => clusterId !== null && clusterId !== server.clusterId;
  const rejection = (clusterId: string | null): ErrorCode =>
    isForeign(clusterId) ? ErrorCode.INCONSISTENT_CLUSTER_ID : ErrorCode.INVALID_REQUEST;
  const foreign = {
    errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID,
    errorMessage: 'the cluster ID in the request does not match the cluster ID of this node',
  };
  return {
    async vote(request, { listenerName }) {
      const parsed = isForeign(request.clusterId) ? undefined : readVoteRequest(request);
      if (parsed === undefined) return { errorCode: rejection(request.clusterId), topics: [] };
      return writeVoteResponse(await server.serve(parsed, listenerName));
    },
    async beginQuorumEpoch(request, { listenerName }) {
      const parsed = isForeign(request.clusterId) ? undefined : readBeginRequest(request);
      if (parsed === undefined) return { errorCode: rejection(request.clusterId), topics: [] };
      return writeEpochResponse(await server.serve(parsed, listenerName));
    },
    async endQuorumEpoch(request, { listenerName }) {
      const parsed = isForeign(request.clusterId) ? undefined : readEndRequest(request);
      if (parsed === undefined) return { errorCode: rejection(request.clusterId), topics: [] };
      return writeEpochResponse(await server.serve(parsed, listenerName));
    },
    async fetch(request, context) {
      const { apiVersion, listenerName } = context;
      const parsed = isForeign(request.clusterId) ? undefined : readFetchRequest(request, apiVersion);
      if (parsed === undefined) return rejectFetchRequest(request, rejection(request.clusterId), apiVersion);
      return buildFetchResponse(server, await server.serve(parsed, listenerName), context);
    },
    async fetchSnapshot(request, context) {
      const parsed = isForeign(request.clusterId) ? undefined : readSnapshotRequest(request);
      if (parsed === undefined) return { errorCode: rejection(request.clusterId), topics: [] };
      const response = await server.serve(parsed, context.listenerName);
      const read = async (): Promise<SnapshotBytes> =>
        context.closed === true ? noBytes : await server.readSnapshot(response);
      const bytes = response.error === ErrorCode.NONE ? await snapshotReads.run(read) : noBytes;
      const error = response.error === ErrorCode.NONE ? bytes.error : response.error;
      return writeSnapshotResponse({ ...response, error }, bytes);
    },
    async addRaftVoter(request, { listenerName }) {
      if (isForeign(request.clusterId)) return foreign;
      return writeChangeResponse(await server.serve(readAddRequest(request), listenerName));
    },
    async removeRaftVoter(request, { listenerName }) {
      if (isForeign(request.clusterId)) return foreign;
      return writeChangeResponse(await server.serve(readRemoveRequest(request), listenerName));
    },
    async updateRaftVoter(request, { listenerName }) {
      if (isForeign(request.clusterId)) return foreign;
      return writeUpdateResponse(await server.serve(readUpdateRequest(request), listenerName));
    },
    async describeQuorum(request, { listenerName }) {
      if (!isDescribeRequestFor(request)) {
        return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: null, topics: [] };
      }
      return writeDescribeResponse(await server.serve({ kind: 'describeQuorum' }, listenerName), server.wallNow());
    },
  };
}

async function buildFetchResponse(
  server: RequestServer,
  response: ResponseTo<'fetch'>,
  context: RaftRequestContext,
): Promise<ResponseInputOf<typeof Fetch>> {
  const { apiVersion } = context;
  if (response.read === undefined) return writeFetchResponse(response, Chunks.empty, apiVersion);
  const isCanceled = (): boolean => context.closed === true;
  const records = await server.readRecords({ ...response.read, isCanceled }, response.leaderEpoch);
  if (records !== undefined) return writeFetchResponse(response, records, apiVersion);
  return writeFetchResponse({ ...response, error: ErrorCode.NOT_LEADER_OR_FOLLOWER }, Chunks.empty, apiVersion);
}
