/** The ShareFetch of a queue worker. Its tagged field `worker` takes the place of a share session. */
import { must, zeroUuid, type Millis } from '@tidelog/core';
import { JobOutcome, SessionEpoch, ShareFetch, type ResponseOf } from '@tidelog/protocol';
import { KafkaError } from '../kafka-error.ts';
import { Acknowledgements } from '../share/core/acknowledgements.ts';
import { readAcquired } from '../share/core/acquired-records.ts';
import type { Delivery, RunResult } from './job-runner.ts';
import type { QueueLeader } from './queue-leader.ts';

interface WorkerFetch {
  readonly workerId: string;
  readonly lockMs: Millis;
  readonly nextToken: number;
  readonly maxJobs: number;
  readonly acceptsSuspect: boolean;
  readonly isAlone: boolean;
  readonly suspectToken: number;
  readonly held: ReadonlyMap<number, Delivery>;
  readonly outcomes: readonly RunResult['report'][];
}

export interface FetchedJobs extends NonNullable<ResponseOf<typeof ShareFetch>['worker']> {
  /** In the order in which the jobs should start. */
  readonly deliveries: readonly Delivery[];
}

/** The ShareAcquireMode in which the leader acquires no more than MaxRecords (KIP-1206). */
const recordLimitMode = 1;

export async function fetchJobs(
  leader: QueueLeader,
  fetch: WorkerFetch,
  requestTimeoutMs: Millis,
): Promise<FetchedJobs> {
  const { lockMs, nextToken, acceptsSuspect, isAlone, suspectToken, maxJobs } = fetch;
  const acknowledgements = new Acknowledgements();
  for (const { token, outcome } of fetch.outcomes) {
    const type = outcome === JobOutcome.COMPLETE ? 'accept' : outcome === JobOutcome.DEAD ? 'reject' : 'release';
    const delivery = fetch.held.get(token);
    if (delivery !== undefined) acknowledgements.add(delivery.record.offset, type);
  }
  const failures = fetch.outcomes
    .filter(({ outcome }) => outcome !== JobOutcome.COMPLETE && outcome !== JobOutcome.RELEASE)
    .map((report) => ({ ...report, usesAttempt: report.outcome === JobOutcome.RETRY }));
  const held = Array.from(fetch.held.values(), ({ token, record }) => ({ token, offset: record.offset }));
  const partitions = [{ partitionIndex: 0, acknowledgementBatches: acknowledgements.toBatches() }];
  // The topic ID is known only once the request has been routed.
  const request = () => ({
    groupId: leader.name,
    memberId: fetch.workerId,
    shareSessionEpoch: SessionEpoch.NONE,
    maxWaitMs: 0,
    minBytes: 0,
    maxRecords: maxJobs,
    batchSize: maxJobs,
    shareAcquireMode: recordLimitMode,
    topics: [{ topicId: leader.cluster.metadata.topic(leader.name)?.topicId ?? zeroUuid, partitions }],
    forgottenTopicsData: [],
    worker: { lockMs, nextToken, acceptsSuspect, isAlone, suspectToken, held, failures },
  });
  const response = await leader.sendOnce(ShareFetch, request, { purpose: 'queue work', requestTimeoutMs });
  const worker = must(response.worker ?? undefined);
  const partition = must(response.responses[0]?.partitions[0]);
  const { records, unreadable } = readAcquired(partition.records, partition.acquiredRecords);
  if (unreadable.length > 0) throw new KafkaError('CORRUPT_MESSAGE', `A response for queue ${leader.name} is corrupt`);
  const deliveries = worker.jobs.map(({ token, attempt, interruptions, isExclusive }, index) => {
    return { token, attempt, interruptions, isExclusive, record: must(records[index]).record, controller: undefined };
  });
  return { ...worker, deliveries: deliveries.sort((one, other) => one.token - other.token) };
}
