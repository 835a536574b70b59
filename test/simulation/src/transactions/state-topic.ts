/** Creates __transaction_state in advance, so that it can have smaller segments than the default. */
import { CreateTopics, ErrorCode } from '@tidelog/protocol';
import type { SimClient } from '../workload/sim-client.ts';

export const stateTopic = '__transaction_state';
export const statePartitions = 2;
const retryMs = 300;

export async function createStateTopic(client: SimClient, segmentBytes: number): Promise<void> {
  const configs = [
    { name: 'cleanup.policy', value: 'compact' },
    { name: 'compression.type', value: 'uncompressed' },
    { name: 'min.insync.replicas', value: '2' },
    { name: 'internal.segment.bytes', value: String(segmentBytes) },
  ];
  const topic = { name: stateTopic, numPartitions: statePartitions, replicationFactor: 3, assignments: [], configs };
  for (;;) {
    const response = await client.call(CreateTopics, { topics: [topic], timeoutMs: 4000 });
    const error = response?.topics[0]?.errorCode;
    if (error === ErrorCode.NONE || error === ErrorCode.TOPIC_ALREADY_EXISTS) return;
    await client.sleep(retryMs);
  }
}
