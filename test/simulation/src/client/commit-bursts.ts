/** Commits random offsets without awaiting each commit, and checks that the last one takes effect. */
import { OffsetCommit, OffsetFetch } from '@tidelog/protocol';
import { onlyTransientErrors, type Application } from '../workload/application.ts';
import { narrowTopic } from './client-topics.ts';

const commitsPerBurst = 6;

export async function commitInBursts(application: Application, isRunning: () => boolean): Promise<void> {
  for (let burst = 0; isRunning(); burst++) {
    await application.sleep(6000 * application.random.next());
    await application.awaitTopic(narrowTopic);
    // Each burst has its own group, because a lost commit of an earlier burst can still arrive.
    await commitBurst(application, `burst-${burst}`).catch(onlyTransientErrors);
  }
}

async function commitBurst(application: Application, group: string): Promise<void> {
  const { kafka, random } = application;
  const coordinators = new Set<number | undefined>();
  let hasLostRequest = false;
  application.requestListener = {
    onCompleted: ({ api, nodeId, error }) => {
      if (api !== OffsetCommit && api !== OffsetFetch) return;
      coordinators.add(nodeId);
      hasLostRequest ||= error !== undefined;
    },
  };
  await using consumer = kafka.consumer({ group, topics: [narrowTopic], partitions: [0], commit: 'manual' });
  const offsets = Array.from({ length: commitsPerBurst }, () => random.below(1000));
  const commits = [];
  for (const offset of offsets) {
    commits.push(Promise.allSettled([consumer.commitAny([{ topic: narrowTopic, partition: 0, offset }])]));
    if (random.next() < 0.5) await application.sleep(5 * random.next());
  }
  const results = (await Promise.all(commits)).flat();
  if (results.at(-1)?.status !== 'fulfilled') return;
  const committed = (await kafka.admin.committedOffsets(group))[narrowTopic]?.[0];
  // A lost request can take effect late, and a former coordinator can have stale offsets.
  if (hasLostRequest || coordinators.size > 1 || committed === offsets.at(-1)) return;
  application.fail('commits reordered', `${group} has the offset ${committed} after commits of ${offsets.join(', ')}`);
}
