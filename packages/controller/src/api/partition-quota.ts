/**
 * The quota `controller_mutation_rate` of clients that make or delete partitions (KIP-599). A request that finds it
 * used up is rejected, from the version on in which clients know that error; older ones are let through, and wait then.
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
  // Nodes make topics that everybody needs; what clients ask for comes in envelopes.
  if (context.isPrivileged || !quotas.isSet(quota)) return undefined;
  const isStrict = context.apiVersion >= strictSince;
  return {
    take(partitions) {
      const owedMs = isStrict ? quotas.throttleMs(quota, context) : 0;
      if (owedMs > 0) {
        context.throttle(owedMs);
        const detail = `The quota ${quota} of this client is used up: try again in ${Math.ceil(owedMs)} ms.`;
        return rejection(ErrorCode.THROTTLING_QUOTA_EXCEEDED, detail);
      }
      const waitMs = quotas.charge(quota, context, partitions);
      if (!isStrict) context.throttle(waitMs);
      return undefined;
    },
  };
}
