/** `tidelog queues`: shows the job queues of `kafka.queue()`, and lists and redrives their dead jobs. */
import { bytes, queueTopics, type DeadJob, type Kafka } from '@tidelog/client';
import { counted } from '@tidelog/core';
import { allVisible, checkQueueExists, listQueues, readQueues } from '@tidelog/operations';
import type { QueueSummary } from '@tidelog/operations/views';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { examine } from '../doctor/examine.ts';
import { collect, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { examples } from '../support/help-examples.ts';
import { printJson, printNames, printNone, printTable } from '../support/output.ts';
import { jsonBytes } from '../support/record-format.ts';

interface ListFlags extends CommonFlags {
  readonly names?: boolean;
}

interface DeadFlags extends CommonFlags {
  readonly max: number;
}

interface RedriveFlags extends CommonFlags {
  readonly all?: boolean;
  readonly max?: number;
  readonly id: readonly string[];
}

const noQueues = 'There are no queues.';
const shownCharacters = 80;

export function addQueues(program: Command): void {
  const queues = program.command('queues').description('show job queues, and list and redrive their dead jobs');
  withCommonOptions(queues.command('list').description('list queues with their job counts and workers'))
    .argument('[queues...]', 'queue names (default: all queues)')
    .option('--names', 'print only the names, one per line')
    .addHelpText('after', examples('queues list', 'queues list emails --json'))
    .action((names: string[], flags: ListFlags) => withClient(flags, (kafka) => list(kafka, names, flags)));
  withCommonOptions(queues.command('dead').description('list dead jobs with their errors, oldest first'))
    .argument('<queue>', 'queue name')
    .option('-n, --max <n>', 'list at most this many jobs', positiveNumber, 100)
    .addHelpText('after', examples('queues dead emails', 'queues dead emails --max 1000 --json'))
    .action((name: string, flags: DeadFlags) => withClient(flags, (kafka) => listDead(kafka, name, flags)));
  withCommonOptions(queues.command('redrive').description('move dead jobs back to the queue and reset their attempts'))
    .argument('<queue>', 'queue name')
    .addOption(new Option('--all', 'redrive all dead jobs').conflicts(['max', 'id']))
    .addOption(new Option('-n, --max <n>', 'redrive the oldest n dead jobs').argParser(positiveNumber).conflicts('id'))
    .option('--id <id>', 'redrive the job with this ID (repeatable)', collect, [])
    .addHelpText('after', examples('queues redrive emails --all', 'queues redrive emails --max 10'))
    .action(redrive);
}

function positiveNumber(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Expected a whole number of at least 1.');
  return Number(text);
}

async function list(kafka: Kafka, given: readonly string[], flags: ListFlags): Promise<void> {
  for (const name of given) await checkQueueExists(kafka, name);
  const names = given.length > 0 ? given : await listQueues(kafka, allVisible);
  if (flags.names === true) return flags.json === true ? printJson(names) : printNames(names, noQueues);
  const { reports } = names.length === 0 ? { reports: [] } : await examine(flags);
  const queues = await readQueues({ kafka, reports, visibility: allVisible }, names);
  const figures = ['pending', 'running', 'delayed', 'dead', 'workers'] as const;
  if (flags.json === true) {
    return printJson(
      queues.map((queue) => ({
        name: queue.name,
        ...Object.fromEntries(figures.map((key) => [key, queue[key] ?? null])),
      })),
    );
  }
  if (queues.length === 0) return printNone(noQueues);
  printTable(queues, [
    { title: 'QUEUE', value: ({ name }) => name },
    ...figures.map((key) => ({
      title: key.toUpperCase(),
      value: (queue: QueueSummary) => queue[key] ?? 'unknown',
      right: true,
    })),
  ]);
}

async function listDead(kafka: Kafka, name: string, flags: DeadFlags): Promise<void> {
  await checkQueueExists(kafka, name);
  const jobs: DeadJob<Buffer>[] = [];
  for await (const job of kafka.queue(name, { value: bytes }).dead()) {
    if (jobs.length < flags.max) jobs.push(job);
    else {
      console.error(`Showing the oldest ${counted(flags.max, 'dead job')}. Use --max to list more.`);
      break;
    }
  }
  if (flags.json === true) {
    return printJson(
      jobs.map(({ id, error, attempts, failedAt, partition, offset, bytes: value }) => {
        return { id, error, attempts, failedAt, partition, offset, ...jsonBytes('value', value) };
      }),
    );
  }
  if (jobs.length === 0) return printNone(`Queue ${name} has no dead jobs.`);
  printTable(jobs, [
    { title: 'ID', value: ({ id }) => id },
    { title: 'FAILED', value: ({ failedAt }) => new Date(failedAt).toJSON() ?? failedAt },
    { title: 'ATTEMPTS', value: ({ attempts }) => attempts, right: true },
    { title: 'VALUE', value: (job) => shortened(job.bytes?.toString('utf8', 0, 4 * shownCharacters) ?? 'null') },
    { title: 'ERROR', value: ({ error }) => error.split('\n')[0] ?? '' },
  ]);
}

function shortened(text: string): string {
  return text.length > shownCharacters ? `${text.slice(0, shownCharacters)}...` : text;
}

async function redrive(name: string, flags: RedriveFlags): Promise<void> {
  const { all, max, id: ids } = flags;
  if (all !== true && max === undefined && ids.length === 0) throw new Error('specify one of --all, --max and --id');
  const redriven = await withClient(flags, async (kafka) => {
    await checkQueueExists(kafka, name);
    const queue = kafka.queue(name, { value: bytes });
    if (ids.length === 0) return await queue.redrive({ max });
    // A job can be in the dead-letter topic twice. Redrive every entry, so that none of them remains listed.
    const jobs: Pick<DeadJob<Buffer>, 'id' | 'partition' | 'offset'>[] = [];
    for await (const { id, partition, offset } of queue.dead())
      if (ids.includes(id)) jobs.push({ id, partition, offset });
    const missing = ids.find((id) => !jobs.some((job) => job.id === id));
    if (missing !== undefined) throw new Error(`queue ${name} has no dead job with ID ${missing}`);
    return await queue.redrive({ jobs });
  });
  if (flags.json === true) printJson({ redriven });
  else console.log(`Moved ${counted(redriven, 'job')} from ${queueTopics(name).dead} back to queue ${name}.`);
}
