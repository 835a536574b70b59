/** Handles WriteTxnMarkers v1-2 from remote coordinators: appends commit or abort markers to locally led partitions. */
import { handler } from '@tidelog/net';
import { ErrorCode, WriteTxnMarkers, type RequestOf } from '@tidelog/protocol';
import { clusterResource } from '@tidelog/security';
import type { TransactionDeps } from './transaction-deps.ts';

type Marker = RequestOf<typeof WriteTxnMarkers>['markers'][number];

export const writeTxnMarkers = handler(WriteTxnMarkers, [1, 2], async (deps: TransactionDeps, { markers }, context) => {
  // ALTER on the cluster is also accepted, so that an operator can abort a hanging transaction.
  const isAllowed =
    deps.authorizer.authorize(context, 'ALTER', clusterResource, 'filter') ||
    deps.authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource);
  if (isAllowed) context.exemptFromQuotas();
  const write = async (marker: Marker, { name: topic, partitionIndexes }: Marker['topics'][number]) => {
    const targets = partitionIndexes.map((partition) => ({ topic, partition }));
    const errors = isAllowed ? await Promise.all(deps.markers.write(marker, targets)) : targets.map(() => rejected);
    const partitions = errors.map((errorCode, at) => ({ partitionIndex: partitionIndexes[at] ?? -1, errorCode }));
    return { name: topic, partitions };
  };
  return {
    markers: await Promise.all(
      markers.map(async (marker) => ({
        producerId: marker.producerId,
        topics: await Promise.all(marker.topics.map((topic) => write(marker, topic))),
      })),
    ),
  };
});

const rejected = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
