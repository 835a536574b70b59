/** Sends DescribeBalancer and AlterBalancer, which a broker forwards to the active controller. */
import { KafkaError, routeTo, throwIfError, type Cluster, type RequestOptions } from '@tidelog/client';
import { AlterBalancer, DescribeBalancer, type RequestOf, type ResponseOf } from '@tidelog/protocol';
import type { BalancerWork, PlanPreview } from '../views/balancer.ts';

export type BalancerStatus = Omit<ResponseOf<typeof DescribeBalancer>, 'errorCode' | 'errorMessage'>;
export type BalancerRequest = Partial<Omit<RequestOf<typeof AlterBalancer>, 'validateOnly'>>;

/** `moves` has at most `maxListedMoves` entries. The other fields count all moves. */
export type BalancerPlan = PlanPreview & Pick<BalancerStatus, 'moves'>;

/** @throws {KafkaError} `UNSUPPORTED_VERSION` for Apache Kafka, or `CLUSTER_AUTHORIZATION_FAILED`. */
export async function describeBalancer(cluster: Cluster, options?: RequestOptions): Promise<BalancerStatus> {
  const response = await cluster.request(routeTo.controller, DescribeBalancer, {}, options).catch(explainUnsupported);
  const { errorCode, errorMessage, ...status } = response;
  throwIfError('Cannot describe the balancer', errorCode, errorMessage);
  return status;
}

/** Like {@link describeBalancer}, but returns undefined for Apache Kafka. */
export async function findBalancer(cluster: Cluster): Promise<BalancerStatus | undefined> {
  try {
    return await describeBalancer(cluster);
  } catch (error) {
    if (isUnsupported(error)) return undefined;
    throw error;
  }
}

/** Stores or cancels intentions. It returns before any replica has moved. */
export async function alterBalancer(cluster: Cluster, request: BalancerRequest): Promise<void> {
  await sendAlter(cluster, { ...request, validateOnly: false });
}

/** Returns the plan that the request would cause, together with the balancer's other work. It stores nothing. */
export async function previewBalancer(cluster: Cluster, request: BalancerRequest): Promise<BalancerPlan> {
  const { totals, moves, waits, brokers } = await sendAlter(cluster, { ...request, validateOnly: true });
  const loads = brokers.map(({ brokerId: nodeId, ...load }) => ({ nodeId, ...load }));
  return { ...totalWork(totals), brokers: loads, totals, waits, moves };
}

export function totalWork(totals: readonly BalancerWork[]): Omit<BalancerWork, 'cause'> {
  const sum = (key: Exclude<keyof BalancerWork, 'cause'>): number => totals.reduce((all, one) => all + one[key], 0);
  return {
    partitions: sum('partitions'),
    inProgress: sum('inProgress'),
    newReplicas: sum('newReplicas'),
    bytes: sum('bytes'),
  };
}

async function sendAlter(
  cluster: Cluster,
  request: Partial<RequestOf<typeof AlterBalancer>>,
): Promise<ResponseOf<typeof AlterBalancer>> {
  const body = { drainBrokers: [], replicationFactors: [], ...request };
  const response = await cluster.request(routeTo.controller, AlterBalancer, body).catch(explainUnsupported);
  throwIfError('The balancer rejected the request', response.errorCode, response.errorMessage);
  return response;
}

function isUnsupported(error: unknown): boolean {
  return error instanceof KafkaError && error.code === 'UNSUPPORTED_VERSION';
}

function explainUnsupported(error: unknown): never {
  if (!isUnsupported(error)) throw error;
  const problem = "This command needs Tidelog's balancer, which the cluster does not have";
  const advice = 'To move replicas in Apache Kafka, use "tidelog reassign"';
  throw new KafkaError('UNSUPPORTED_VERSION', `${problem}. ${advice}`, { cause: error });
}
