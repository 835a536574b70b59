/** Handles WriteTxnMarkers v1-2 from remote coordinators: appends commit or abort markers to locally led partitions. */
import { must } from '@tidelog/base';
import { handler } from '@tidelog/net';
import { ErrorCode, WriteTxnMarkers, type RequestOf } from '@tidelog/protocol';
import { clusterResource } from '@tidelog/security';
import { mapInSteps } from '../../requests/map-in-steps.ts';
import type { TransactionDeps } from './transaction-deps.ts';

type Marker = RequestOf<typeof WriteTxnMarkers>['markers'][number];

export const writeTxnMarkers = handler(WriteTxnMarkers, [1, 2], async (deps: TransactionDeps, { markers }, context) => {
  // ALTER on the cluster is also accepted, so that an operator can abort a hanging transaction.
  const isAllowed =
    deps.authorizer.authorize(context, 'ALTER', clusterResource, 'filter') ||
    deps.authorizer.authorize(context, 'CLUSTER_ACTION', clusterResource);
  if (isAllowed) context.exemptFromQuotas();
  const write = async (marker: Marker, { name: topic, partitionIndexes }: Marker['topics'][number]) => {
    const partitions = await mapInSteps(context, partitionIndexes, async (partition) => {
      const errorCode = isAllowed ? await must(deps.markers.write(marker, [{ topic, partition }])[0]) : rejected;
      return { partitionIndex: partition, errorCode };
    });
    return { name: topic, partitions };
  };
  return {
    markers: await mapInSteps(context, markers, async (marker) => ({
      producerId: marker.producerId,
      topics: await mapInSteps(context, marker.topics, (topic) => write(marker, topic)),
    })),
  };
});

const rejected = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
