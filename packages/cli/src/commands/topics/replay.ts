/** `tidelog topics replay`: copies dead letters to the topic from which their group processes them again. */
import type { Kafka, Message } from '@tidelog/client';
import { counted } from '@tidelog/base';
import { fetchTopic } from '@tidelog/operations';
import {
  countErrors,
  deadLetterOf,
  isDeadLetterHeader,
  lettersRemainText,
  suggestReplayTopic,
  type DeadLetter,
} from '@tidelog/operations/dead-letters';
import { Option, type Command } from 'commander';
import { withRegistryOption } from '../../schemas/connection.ts';
import { collect, withClient, withCommonOptions } from '../../support/common-options.ts';
import { confirm, isInteractive } from '../../support/confirmation.ts';
import { examples } from '../../support/help-examples.ts';
import { printDone, printJson, printTable } from '../../support/output.ts';
import { withSearchOptions } from '../../records/record-search.ts';
import { StatusLine } from '../../support/status-line.ts';
import { findRecords, type ConsumeFlags } from '../consume.ts';

interface ReplayFlags extends ConsumeFlags {
  readonly to?: string;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

interface Letter extends DeadLetter, Pick<Message, 'partition' | 'offset'> {}

const shownErrors = 10;
const batchSize = 200;

export function addReplay(topics: Command): void {
  const command = withCommonOptions(topics.command('replay').description('copy dead letters to another topic'))
    .argument('<topic>', 'dead-letter topic')
    .option('--to <topic>', 'existing target topic')
    .option('--from <where>', 'start position, as for "tidelog consume"', 'earliest')
    .option('-p, --partition <n>', 'replay only this partition (repeatable)', collect, [])
    .addOption(
      new Option('--isolation-level <level>', 'read_uncommitted includes records of open and aborted transactions')
        .choices(['read_committed', 'read_uncommitted'])
        .default('read_committed'),
    );
  withRegistryOption(withSearchOptions(command, 'replay'))
    .option('--dry-run', 'only count the dead letters by error')
    .option('-y, --yes', 'do not prompt after the preview')
    .addHelpText('after', examples('topics replay orders.billing.failed --to orders.billing.replay --contains timeout'))
    .action((topic: string, flags: ReplayFlags) => withClient(flags, (kafka) => replay(kafka, topic, flags)));
}

async function replay(kafka: Kafka, source: string, flags: ReplayFlags): Promise<void> {
  const { to: target, dryRun, json } = flags;
  if (target === source) throw new Error(`cannot replay the dead letters of ${source} into the same topic`);
  if (target !== undefined) await fetchTopic(kafka.cluster, target);
  const { topicId } = await fetchTopic(kafka.cluster, source);
  const letters = await findLetters(kafka, source, flags);
  const errors = countErrors(letters);
  if (json !== true) printPreview(errors, letters.length);
  if (dryRun === true) return json === true ? printJson({ selected: letters.length, errors }) : undefined;
  if (target === undefined) {
    const suggestion = suggestReplayTopic(source, letters, await kafka.admin.listTopics());
    throw new Error(`specify an existing target topic, as in --to ${suggestion ?? '<topic>'}`);
  }
  const needsConfirmation = letters.length > 0 && flags.yes !== true && isInteractive();
  if (needsConfirmation && !(await confirm(`Copy ${counted(letters.length, 'dead letter')} to ${target}?`)))
    throw new Error('canceled: nothing was replayed');
  if ((await fetchTopic(kafka.cluster, source)).topicId !== topicId) {
    throw new Error(`topic ${source} was recreated after the preview; run the command again`);
  }
  const replayed = await copy(kafka, { source, target, letters });
  if (json === true) return printJson({ selected: letters.length, replayed });
  printDone(
    [`Replayed ${replayed} of ${counted(letters.length, 'dead letter')} to ${target}.`, lettersRemainText],
    flags,
  );
}

async function findLetters(kafka: Kafka, topic: string, flags: ReplayFlags): Promise<Letter[]> {
  const letters: Letter[] = [];
  let omitted = 0;
  for await (const { partition, offset, key, value, headers } of findRecords(kafka, topic, flags)) {
    const letter = deadLetterOf((name) => headers.get(name));
    // A share group's dead letter has only headers if the original was not copied.
    if (letter === undefined || (key === null && value === null)) omitted++;
    else letters.push({ ...letter, partition, offset });
  }
  if (omitted > 0) {
    console.error(
      `warning: omitted ${counted(omitted, 'record')} without dead-letter headers or a copy of the original`,
    );
  }
  return letters;
}

function printPreview(errors: ReturnType<typeof countErrors>, total: number): void {
  console.log(`Selected ${counted(total, 'dead letter')} with ${counted(errors.length, 'distinct error')}.`);
  if (total === 0) return;
  printTable(errors.slice(0, shownErrors), [
    { title: 'COUNT', value: ({ count }) => count, right: true },
    { title: 'ERROR', value: ({ error }) => error },
  ]);
}

/** Reads the topic again, because the preview keeps only positions. Returns the number of copies. */
async function copy(
  kafka: Kafka,
  job: { source: string; target: string; letters: readonly Letter[] },
): Promise<number> {
  const { source, target, letters } = job;
  const wanted = new Set(letters.map(({ partition, offset }) => `${partition}@${offset}`));
  const partitions = [...new Set(letters.map(({ partition }) => partition))];
  if (partitions.length === 0) return 0;
  await using producer = kafka.producer({ allowAutoTopicCreation: false });
  await using consumer = kafka.consumer({
    topics: [source],
    partitions,
    from: 'earliest',
    stopAtEnd: true,
    isolation: 'read_uncommitted',
  });
  const status = new StatusLine();
  let count = 0;
  try {
    for await (const { messages } of consumer.batches({ maxMessages: batchSize })) {
      const copies = messages
        .filter(({ partition, offset }) => wanted.has(`${partition}@${offset}`))
        .map(({ key, value, headers }) => ({
          key,
          value,
          headers: [...headers].filter(([name]) => !isDeadLetterHeader(name)),
        }));
      if (copies.length > 0) await producer.send(target, copies);
      count += copies.length;
      status.show(`Replayed ${count} of ${wanted.size}`);
    }
  } catch (error) {
    console.error(`The replay stopped after at least ${counted(count, 'dead letter')}.`);
    throw error;
  } finally {
    status.clear();
  }
  return count;
}
