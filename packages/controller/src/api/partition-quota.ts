/**
 * Enforces the `controller_mutation_rate` quota on partition creation and deletion (KIP-599). A request over the quota
 * fails with THROTTLING_QUOTA_EXCEEDED if its version supports that error. With an older version, the request succeeds
 * and the client is throttled afterward.
 */
import type { RequestContext } from '@tidelog/net';
import { ErrorCode } from '@tidelog/protocol';
import type { PartitionQuota } from '../core/decision.ts';
import { rejection } from '../core/rejection.ts';
import type { ControllerDeps } from './controller-deps.ts';

const quota = 'controller_mutation_rate';

export function partitionQuotaOf(
  { quotas }: ControllerDeps,
  context: RequestContext,
  strictSince: number,
): PartitionQuota | undefined {
  // Requests from brokers themselves are exempt. Forwarded client requests are not privileged.
  if (context.isPrivileged || !quotas.isSet(quota)) return undefined;
  const isStrict = context.apiVersion >= strictSince;
  return {
    take(partitions) {
      const owedMs = isStrict ? quotas.throttleMs(quota, context) : 0;
      if (owedMs > 0) {
        context.throttle(owedMs);
        const detail = `The client has exceeded its ${quota} quota. Retry in ${Math.ceil(owedMs)} ms.`;
        return rejection(ErrorCode.THROTTLING_QUOTA_EXCEEDED, detail);
      }
      const waitMs = quotas.charge(quota, context, partitions);
      if (!isStrict) context.throttle(waitMs);
      return undefined;
    },
  };
}
