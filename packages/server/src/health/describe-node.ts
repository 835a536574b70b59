/**
 * Handles DescribeNode v0. Brokers send it to read the clocks and disk states of other nodes, and `tidelog doctor` and
 * the console send it to read the health report and the events.
 */
import type { EventHistory } from '@tidelog/console';
import type { Clock } from '@tidelog/base';
import { handler } from '@tidelog/net';
import type { DiskReport, NodeReport } from '@tidelog/operations';
import { DescribeNode, ErrorCode } from '@tidelog/protocol';
import { clusterResource, type Authorizer } from '@tidelog/security';

export interface DescribeNodeDeps {
  readonly nodeId: number;
  readonly clock: Clock;
  readonly authorizer: Authorizer;
  readonly history: EventHistory;
  readonly report: () => Promise<NodeReport>;
  readonly diskReport: () => Promise<DiskReport>;
}

/** Reports and events name topics, groups, principals and settings. As in Kafka, these operations reveal them. */
const reportOperations = ['DESCRIBE', 'DESCRIBE_CONFIGS'] as const;
/** Only nodes omit the health report, so that requires the same permission as other requests between nodes. */
const clockOperations = ['CLUSTER_ACTION'] as const;

export const describeNode = handler(DescribeNode, [0, 0], async (deps: DescribeNodeDeps, request, context) => {
  const { nodeId, clock, authorizer, report } = deps;
  const { eventsAfter } = request;
  const operations = request.includeHealthReport || eventsAfter !== null ? reportOperations : clockOperations;
  if (!operations.every((operation) => authorizer.authorize(context, operation, clusterResource))) {
    const errorMessage = `This request requires ${operations.join(' and ')} permission on the cluster.`;
    return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage, nodeId };
  }
  if (operations === clockOperations) context.exemptFromQuotas();
  const healthReport = request.includeHealthReport ? Buffer.from(JSON.stringify(await report())) : null;
  const diskReport = request.includeDiskReport ? Buffer.from(JSON.stringify(await deps.diskReport())) : null;
  const events = eventsAfter === null ? null : Buffer.from(JSON.stringify(deps.history.pageAfter(eventsAfter)));
  const wallClockMs = Math.round(clock.wall());
  return { errorCode: ErrorCode.NONE, nodeId, wallClockMs, healthReport, diskReport, events, padding: request.padding };
});
