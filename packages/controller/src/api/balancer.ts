/** Handles the balancer's APIs. Like the reassignment APIs, they need a permission only on the cluster. */
import type { Steps } from '@tidelog/base';
import { handler, type RequestContext } from '@tidelog/net';
import { AlterBalancer, DescribeBalancer, ErrorCode, type ResponseInputOf } from '@tidelog/protocol';
import { decideAlterBalancer, responseWithoutPlan } from '../core/decisions/alter-balancer.ts';
import { withRequest, type AlterBalancerRequest } from '../core/balancer/intentions.ts';
import type { DecisionContext, SteppedDecision } from '../core/decision.ts';
import { pipelined, writeEachFor, writeFor, type ControllerDeps } from './controller-deps.ts';

type AlterBalancerResponse = ResponseInputOf<typeof AlterBalancer>;

const noPlan = { totals: [], moves: [], waits: [] };
const noIntentions = { drainingBrokers: [], joiningBrokers: [], replicationFactors: [], drainedBrokers: [] };

/** Handles DescribeBalancer v0. */
export const describeBalancer = handler(
  DescribeBalancer,
  [0, 0],
  (deps: ControllerDeps, _request, context) =>
    writeFor(
      { deps, context, operation: 'DESCRIBE' },
      (state) => ({ records: [], response: deps.balancer().describe(state) }),
      (errorCode, errorMessage) => ({ errorCode, errorMessage, ...noIntentions, ...noPlan }),
    ),
  pipelined,
);

/** Handles AlterBalancer v0. */
export const alterBalancer = handler(
  AlterBalancer,
  [0, 0],
  (deps: ControllerDeps, request, context) => {
    if (request.validateOnly) return preview(deps, request, context);
    const decide = (state: DecisionContext) => decideAlterBalancer(state, request);
    return writeEachFor({ deps, context, operation: 'ALTER' }, decide, responseWithoutPlan);
  },
  { ...pipelined, large: true },
);

/** Plans outside the write queue, because a large cluster takes seconds. */
async function preview(
  deps: ControllerDeps,
  request: AlterBalancerRequest,
  context: RequestContext,
): Promise<AlterBalancerResponse> {
  type Outcome = AlterBalancerResponse | Steps<AlterBalancerResponse>;
  function* prepare(state: DecisionContext): SteppedDecision<Outcome> {
    const intentions = yield* withRequest(state, request);
    if ('errorCode' in intentions)
      return { records: [], response: responseWithoutPlan(intentions.errorCode, intentions.errorMessage) };
    const detail = 'The brokers have not reported their log sizes yet. Retry in a second.';
    const steps = deps.balancer().preview(state, intentions);
    return { records: [], response: steps ?? responseWithoutPlan(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, detail) };
  }
  const outcome = await writeEachFor<Outcome>({ deps, context, operation: 'ALTER' }, prepare, responseWithoutPlan);
  return 'errorCode' in outcome ? outcome : deps.scheduler.run(outcome);
}
