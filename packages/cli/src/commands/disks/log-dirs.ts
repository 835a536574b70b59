/** `tidelog disks list`: shows the disk usage of the brokers' log directories, like kafka-log-dirs. */
import { partitionName, type Kafka, type LogDirDescription, type ReplicaInfo } from '@tidelog/client';
import { bytesText } from '@tidelog/base';
import type { Command } from 'commander';
import { collect, withClient, withCommonOptions, type CommonFlags } from '../../support/common-options.ts';
import { printTable } from '../../support/output.ts';

interface LogDirsFlags extends CommonFlags {
  readonly topic: readonly string[];
  readonly topicList?: string;
  readonly brokerList?: string;
  readonly partitions?: boolean;
}

interface Directory extends LogDirDescription {
  readonly broker: number;
}

const examples = `
Examples:
  tidelog disks list                         show the usage of each log directory
  tidelog disks list orders --partitions     show the size of every replica of a topic
  tidelog disks list --broker-list 1,2 --json`;

export function addLogDirs(disks: Command): void {
  const command = disks
    .command('list')
    .description('show the disk usage of log directories and replicas')
    .argument('[topics...]', 'include only these topics');
  withCommonOptions(command)
    .option('--topic <name>', 'include only this topic (repeatable)', collect, [])
    .option('--topic-list <a,b,...>', 'include only these topics (comma-separated)')
    .option('--broker-list <1,2,...>', 'query only these brokers')
    .option('--partitions', 'print one row per replica, with its size, lag and compaction progress')
    .addHelpText('after', examples)
    .action((names: readonly string[], flags: LogDirsFlags) => {
      const topics = [...names, ...flags.topic, ...(flags.topicList?.split(',') ?? [])];
      return withClient(flags, (kafka) => show(kafka, topics, flags));
    });
}

async function show(kafka: Kafka, topics: readonly string[], flags: LogDirsFlags): Promise<void> {
  // Fail for an unknown topic instead of reporting it as empty.
  await kafka.admin.describeTopics(topics);
  const brokers = flags.brokerList?.split(',').map(Number);
  if (brokers?.every(Number.isInteger) === false) {
    throw new Error(`invalid --broker-list "${flags.brokerList}": expected broker IDs, such as 1,2`);
  }
  const found = Object.entries(await kafka.admin.describeLogDirs({ brokers }));
  const isShown = ({ topic }: ReplicaInfo): boolean => topics.length === 0 || topics.includes(topic);
  const directories = found.flatMap(([id, all]) =>
    all.map((one): Directory => ({ ...one, broker: Number(id), replicas: one.replicas.filter(isShown) })),
  );
  if (flags.json === true) console.log(JSON.stringify(kafkaJson(directories)));
  else if (flags.partitions === true) printReplicas(directories);
  else printDirectories(directories);
}

function printDirectories(directories: readonly Directory[]): void {
  const sizeOf = ({ replicas }: Directory): number => replicas.reduce((sum, { bytes }) => sum + bytes, 0);
  const orNone = (bytes: number | null): string => (bytes === null ? '-' : bytesText(bytes));
  printTable(directories, [
    { title: 'BROKER', value: ({ broker }) => broker, right: true },
    { title: 'DIRECTORY', value: ({ path }) => path },
    { title: 'REPLICAS', value: ({ replicas }) => replicas.length, right: true },
    { title: 'SIZE', value: (one) => bytesText(sizeOf(one)), right: true },
    { title: 'FREE', value: ({ usableBytes }) => orNone(usableBytes), right: true },
    { title: 'CAPACITY', value: ({ totalBytes }) => orNone(totalBytes), right: true },
    { title: 'STATE', value: ({ error, isCordoned }) => error?.code ?? (isCordoned ? 'cordoned' : 'ok') },
  ]);
}

function printReplicas(directories: readonly Directory[]): void {
  const rows = directories.flatMap(({ broker, path, replicas }) =>
    replicas.map((replica) => ({ broker, path, name: partitionName(replica), ...replica })),
  );
  printTable(
    rows.toSorted((a, b) => {
      if (a.name === b.name) return a.broker - b.broker;
      return a.name < b.name ? -1 : 1;
    }),
    [
      { title: 'PARTITION', value: ({ name }) => name },
      { title: 'BROKER', value: ({ broker }) => broker, right: true },
      { title: 'SIZE', value: ({ bytes }) => bytesText(bytes), right: true },
      { title: 'LAG', value: ({ offsetLag }) => offsetLag, right: true },
      { title: 'CLEAN-OFFSET', value: ({ cleanOffset }) => cleanOffset ?? '-', right: true },
      { title: 'DIRECTORY', value: ({ path, isFuture }) => (isFuture ? `${path} (moving here)` : path) },
    ],
  );
}

/** Returns the JSON document that kafka-log-dirs prints, for compatibility with existing scripts. */
function kafkaJson(directories: readonly Directory[]): object {
  const brokers = Array.from(
    Map.groupBy(directories, ({ broker }) => broker),
    ([broker, of]) => ({
      broker,
      logDirs: of.map(({ path: logDir, error, replicas }) => ({
        partitions: replicas.map((replica) => {
          const { bytes: size, offsetLag, isFuture } = replica;
          return { partition: partitionName(replica), size, offsetLag, isFuture };
        }),
        error: error?.code ?? null,
        logDir,
      })),
    }),
  );
  return { version: 1, brokers };
}
