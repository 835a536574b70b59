/** Applies AlterBalancer, which stores or cancels intentions. The balancer's next round starts the moves. */
import { ErrorCode, type AlterBalancer, type ResponseInputOf } from '@tidelog/protocol';
import { planCordons, withRequest, type AlterBalancerRequest } from '../balancer/intentions.ts';
import { cancelMoves } from '../balancer/moves.ts';
import type { DecisionContext, SteppedDecision } from '../decision.ts';

type AlterBalancerResponse = ResponseInputOf<typeof AlterBalancer>;

export function* decideAlterBalancer(
  context: DecisionContext,
  request: AlterBalancerRequest,
): SteppedDecision<AlterBalancerResponse> {
  const intentions = yield* withRequest(context, request);
  if ('errorCode' in intentions)
    return { records: [], response: responseWithoutPlan(intentions.errorCode, intentions.errorMessage) };
  const records = [
    ...planCordons(context, request.drainBrokers),
    { type: 'balancer', ...intentions } as const,
    // Otherwise the client would cancel these moves itself, which makes their partitions manual.
    ...(request.cancelAll ? cancelMoves(context, intentions).records : []),
  ];
  return { records, response: responseWithoutPlan(ErrorCode.NONE, ''), triggers: ['moveReplicas'] };
}

export function responseWithoutPlan(errorCode: ErrorCode, errorMessage: string): AlterBalancerResponse {
  return { errorCode, errorMessage, totals: [], moves: [], waits: [], brokers: [] };
}
