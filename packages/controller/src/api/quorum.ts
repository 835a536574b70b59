/** Returns the handlers for the Raft APIs, each guarded by an authorization check on the cluster resource. */
import {
  bind,
  handler,
  RejectedRequestError,
  type BoundHandler,
  type RequestContext,
  type VersionRange,
} from '@tidelog/net';
import {
  AddRaftVoter,
  BeginQuorumEpoch,
  DescribeQuorum,
  EndQuorumEpoch,
  ErrorCode,
  Fetch,
  FetchSnapshot,
  RemoveRaftVoter,
  UpdateRaftVoter,
  Vote,
  type Api,
  type RequestOf,
  type ResponseInputOf,
} from '@tidelog/protocol';
import { RaftUnavailableError, type RaftHandler, type RaftNode } from '@tidelog/raft';
import { clusterResource, type Authorizer, type Operation } from '@tidelog/security';

export function quorumHandlers({ handlers }: Pick<RaftNode, 'handlers'>, authorizer: Authorizer): BoundHandler[] {
  const served = <A extends Api>(
    api: A,
    versions: VersionRange,
    { respond, operation, rejected }: Served<A>,
  ): BoundHandler => {
    const handle = (_: undefined, request: RequestOf<A>, context: RequestContext): Promise<ResponseInputOf<A>> =>
      authorizer.authorize(context, operation, clusterResource)
        ? respond(request, context).catch(closeIfUnavailable)
        : Promise.resolve(rejected);
    return bind(handler(api, versions, handle), undefined);
  };
  const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  const byNodes = { operation: 'CLUSTER_ACTION', rejected: { errorCode, topics: [] } } as const;
  const byOperators = { operation: 'ALTER', rejected: { errorCode, errorMessage: null } } as const;
  return [
    served(Vote, [0, 2], { ...byNodes, respond: handlers.vote }),
    served(BeginQuorumEpoch, [0, 1], { ...byNodes, respond: handlers.beginQuorumEpoch }),
    served(EndQuorumEpoch, [0, 1], { ...byNodes, respond: handlers.endQuorumEpoch }),
    served(Fetch, [4, 18], {
      operation: 'CLUSTER_ACTION',
      rejected: { errorCode, responses: [] },
      respond: handlers.fetch,
    }),
    served(FetchSnapshot, [0, 1], { ...byNodes, respond: handlers.fetchSnapshot }),
    served(AddRaftVoter, [0, 1], { ...byOperators, respond: handlers.addRaftVoter }),
    served(RemoveRaftVoter, [0, 0], { ...byOperators, respond: handlers.removeRaftVoter }),
    served(UpdateRaftVoter, [0, 0], {
      operation: 'CLUSTER_ACTION',
      rejected: { errorCode },
      respond: handlers.updateRaftVoter,
    }),
    served(DescribeQuorum, [0, 2], {
      operation: 'DESCRIBE',
      rejected: { errorCode, errorMessage: null, topics: [] },
      respond: handlers.describeQuorum,
    }),
  ];
}

/** A closed connection makes the peer treat this node as crashed. The node has already logged the cause. */
function closeIfUnavailable(error: unknown): never {
  throw error instanceof RaftUnavailableError ? new RejectedRequestError('raftUnavailable', error.message) : error;
}

interface Served<A extends Api> {
  readonly operation: Operation;
  readonly respond: RaftHandler<A>;
  readonly rejected: ResponseInputOf<A>;
}
