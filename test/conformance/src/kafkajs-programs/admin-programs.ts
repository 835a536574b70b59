/** Generates and runs programs of admin calls. Each run has its own group and topic. */
import type { Random } from '@tidelog/base';
import { ConfigResourceTypes, type Admin } from '@tidelog/kafkajs';
import { pick } from './consumer-programs.ts';
import { firstTimestamp, outcomeOf, topicNames, type Fixture, type Library } from './topics.ts';

/** `name` is the name of the run's own group and topic. */
type AdminCall = (admin: Admin, name: string) => Promise<unknown>;

function callsOf(random: Random): Record<string, AdminCall> {
  const topic = pick(random, [...topicNames, 'open', 'open']);
  const timestamp = pick(random, [undefined, -2, -1, 0, firstTimestamp + 15, firstTimestamp + 86_400_000]);
  const count = pick(random, [0, 1, 2, 3]);
  const offset = String(pick(random, [0, 2, 3]));
  const validateOnly = random.below(4) === 0;
  const earliest = random.below(3) === 0;
  const configEntries = [{ name: pick(random, ['retention.ms', 'retention.ms', 'no.such.key']), value: '1000000' }];
  const own = (name: string) => ({ type: ConfigResourceTypes.TOPIC, name });
  return {
    [`fetchTopicOffsets ${topic}`]: (admin) => admin.fetchTopicOffsets(topic),
    [`fetchTopicOffsetsByTimestamp ${topic} ${timestamp}`]: (admin) =>
      admin.fetchTopicOffsetsByTimestamp(topic, timestamp),
    [`fetchTopicMetadata ${topic}`]: (admin) => admin.fetchTopicMetadata({ topics: [topic] }),
    [`fetchOffsets ${topic}`]: (admin, groupId) => admin.fetchOffsets({ groupId, topics: [topic] }),
    fetchAllOffsets: (admin, groupId) => admin.fetchOffsets({ groupId }),
    [`setOffsets ${topic} ${offset}`]: (admin, groupId) =>
      admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset }] }),
    // kafkajs commits -1 or -2, and `resolveOffsets` replaces that with the offset at which a consumer starts.
    [`resetOffsets ${topic} ${earliest}`]: async (admin, groupId) => {
      await admin.resetOffsets({ groupId, topic, earliest });
      return await admin.fetchOffsets({ groupId, topics: [topic], resolveOffsets: true });
    },
    [`createTopics ${count} ${validateOnly}`]: (admin, name) =>
      admin.createTopics({ topics: [{ topic: name, numPartitions: count }], validateOnly, waitForLeaders: false }),
    // Only the drop-in returns the `true` that both declare.
    [`createPartitions ${count}`]: async (admin, name) =>
      void (await admin.createPartitions({ topicPartitions: [{ topic: name, count }], validateOnly })),
    [`alterConfigs ${configEntries[0]?.name}`]: async (admin, name) =>
      void (await admin.alterConfigs({ validateOnly, resources: [{ ...own(name), configEntries }] })),
    // Only the drop-in returns the declared `throttleTime`.
    describeConfigs: async (admin, name) => {
      const resources = [{ ...own(name), configNames: ['retention.ms'] }];
      return (await admin.describeConfigs({ includeSynonyms: false, resources })).resources;
    },
    listTopics: async (admin, name) => (await admin.listTopics()).includes(name),
    deleteTopics: (admin, name) => admin.deleteTopics({ topics: [name] }),
  };
}

export function adminProgram(random: Random): (readonly [string, AdminCall])[] {
  const drawn = Array.from({ length: 12 }, () => pick(random, Object.entries(callsOf(random))));
  // kafkajs runs a consumer for five seconds to set offsets, so a program does that only once.
  const setsOffsets = drawn.filter(([description]) => description.includes('setOffsets'));
  const calls = drawn.filter((call) => setsOffsets.indexOf(call) <= 0);
  const create: AdminCall = (admin, topic) => admin.createTopics({ topics: [{ topic }], waitForLeaders: false });
  return random.below(4) === 0 ? calls : [['createTopics', create], ...calls];
}

/** Returns the outcome of each call. */
export async function runAdminProgram(
  fixture: Fixture,
  program: ReturnType<typeof adminProgram>,
  { library, name }: { readonly library: Library; readonly name: string },
): Promise<unknown[]> {
  const admin = fixture.connect(library, name, 5).admin();
  await admin.connect();
  const outcomes: unknown[] = [];
  for (const [description, call] of program) {
    const text = JSON.stringify((await outcomeOf(() => call(admin, name))) ?? null, sortLists);
    outcomes.push([description, JSON.parse(text.replaceAll(name, 'own'))]);
  }
  await admin.disconnect();
  return outcomes;
}

/** Neither library promises an order of topics or partitions. */
function sortLists(_: string, value: unknown): unknown {
  const keyOf = ({ topic, partition, partitionId }: Record<string, unknown>): string =>
    JSON.stringify([topic, partition, partitionId]);
  return Array.isArray(value) ? value.toSorted((a, b) => keyOf(a).localeCompare(keyOf(b))) : value;
}
