/** Chooses the fault for each request. A real broker or network can cause each of them. */
import type { Random } from '@tidelog/base';
import { ErrorCode, Produce, type RequestOf, type ResponseOf } from '@tidelog/protocol';
import type { ProxiedRequest, ProxyAction } from './fault-proxy.ts';

const coordinatorApis = new Set([
  'OffsetCommit',
  'TxnOffsetCommit',
  'EndTxn',
  'Heartbeat',
  'ConsumerGroupHeartbeat',
  'SyncGroup',
]);

export function chooseFault(random: Random, { api, body }: ProxiedRequest): ProxyAction {
  const draw = random.next();
  if (draw < 0.006) return { kind: 'lost request' };
  if (draw < 0.014) return { kind: 'lost response' };
  if (draw < 0.017) return { kind: 'late request', delayMs: 50 + random.below(1500) };
  if (draw < 0.018) return { kind: 'silence' };
  if (api.key === Produce.key) {
    if (draw < 0.04) return { kind: 'respond', response: failBeforeAppend(body as RequestOf<typeof Produce>) };
    const rewrite = (response: unknown): void => failAfterAppend(random, response as ResponseOf<typeof Produce>);
    return { kind: 'forward', rewrite, delayMs: random.below(10) };
  }
  if (draw < 0.05 && coordinatorApis.has(api.name)) return { kind: 'forward', rewrite: reportCoordinatorChange };
  return draw < 0.1 ? { kind: 'forward', delayMs: random.below(400) } : { kind: 'forward' };
}

function failBeforeAppend({ topicData }: RequestOf<typeof Produce>): object {
  const failure = { errorCode: ErrorCode.NOT_ENOUGH_REPLICAS, baseOffset: -1 };
  const responses = topicData.map(({ name, topicId, partitionData }) => {
    return { name, topicId, partitionResponses: partitionData.map(({ index }) => ({ index, ...failure })) };
  });
  return { responses };
}

function failAfterAppend(random: Random, { responses }: ResponseOf<typeof Produce>): void {
  for (const result of responses.flatMap(({ partitionResponses }) => partitionResponses)) {
    if (result.errorCode !== ErrorCode.NONE || random.next() >= 0.15) continue;
    const errorCode = random.next() < 0.5 ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    Object.assign(result, { errorCode, baseOffset: -1 });
  }
}

/** Replaces every error code of a response whose request the coordinator has already applied. */
function reportCoordinatorChange(part: unknown): void {
  if (typeof part !== 'object' || part === null) return;
  if ('errorCode' in part) part.errorCode = ErrorCode.NOT_COORDINATOR;
  for (const field of Object.values(part)) if (Array.isArray(field)) field.forEach(reportCoordinatorChange);
}
