/**
 * Fails single requests and batches of one client. A broker or network can cause each of these failures, but the
 * cluster's faults usually fail all requests in flight together.
 */
import { KafkaError } from '@tidelog/client';
import { ErrorCode, Fetch, ListOffsets, OffsetCommit, OffsetFetch, Produce, type Api } from '@tidelog/protocol';
import { oneOf } from '../random-choice.ts';
import type { Application } from '../workload/application.ts';

/** Added to a partition index, so that the broker rejects the batch and still responds in order. */
const missingPartition = 1000;
const beforeAppend = [ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.KAFKA_STORAGE_ERROR];
const afterAppend = [
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
];

/** Fails batches before or after their append. `rate` returns the current probability of a failure. */
export function injectProducerFaults(application: Application, rate: () => number): void {
  const { random } = application;
  application.intercept(Produce, async ({ request, send }) => {
    for (const batch of request.topicData.flatMap(({ partitionData }) => partitionData)) {
      if (random.next() < 0.2 * rate()) Object.assign(batch, { index: batch.index + missingPartition });
    }
    const response = await send();
    for (const result of response.responses.flatMap(({ partitionResponses }) => partitionResponses)) {
      if (result.index >= missingPartition) {
        Object.assign(result, { index: result.index - missingPartition, errorCode: oneOf(random, beforeAppend) });
      } else if (result.errorCode === ErrorCode.NONE && random.next() < 0.7 * rate()) {
        Object.assign(result, { baseOffset: -1, errorCode: oneOf(random, afterAppend) });
      }
    }
    return response;
  });
  loseResponses(application, Produce, () => 0.1 * rate());
  spaceResponses(application, rate);
}

/** Delays responses, in order. A whole window would otherwise complete before the producer can act on any of it. */
function spaceResponses(application: Application, rate: () => number): void {
  const { random } = application;
  const latestByNode = new Map<number, Promise<unknown>>();
  application.intercept(Produce, async ({ nodeId, send }) => {
    const response = send();
    // The long delay outlasts the first retry backoff.
    const delayMs = random.next() < 0.1 * rate() ? 250 : random.below(2);
    const arrived = Promise.allSettled([latestByNode.get(nodeId), response]);
    const due = arrived.then(() => (delayMs > 0 ? application.sleep(delayMs) : undefined));
    latestByNode.set(nodeId, due);
    await due;
    return await response;
  });
}

/** Fails the fetches, offset lookups and commits of a consumer. */
export function injectConsumerFaults(application: Application, rate: () => number): void {
  const { random } = application;
  const failSome = (topics: readonly { readonly partitions: readonly object[] }[], failure: object): void => {
    for (const { partitions } of topics) {
      for (const result of partitions) if (random.next() < rate()) Object.assign(result, failure);
    }
  };
  application.intercept(Fetch, async ({ send }) => {
    const response = await send();
    failSome(response.responses, { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, records: null });
    return response;
  });
  application.intercept(OffsetFetch, async ({ send }) => {
    const response = await send();
    failSome(response.groups[0]?.topics ?? [], { errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT, committedOffset: -1 });
    return response;
  });
  application.intercept(OffsetCommit, async ({ request, send }) => {
    // The coordinator rejects an unknown member, as it does after a session timeout.
    return await send(random.next() < rate() ? { ...request, memberId: 'expired' } : request);
  });
  for (const api of [Fetch, ListOffsets, OffsetFetch, OffsetCommit]) loseResponses(application, api, rate);
}

function loseResponses(application: Application, api: Api, rate: () => number): void {
  application.intercept(api, async ({ send }) => {
    const response = await send();
    if (application.random.next() >= rate()) return response;
    throw new KafkaError('NETWORK_EXCEPTION', 'The simulator dropped the response', { retriable: true });
  });
}
