/** `tidelog queues`: shows and manages the job queues of `kafka.queue()`. */
import { exactDurationText } from '@tidelog/base/format';
import { checkedJson, parseDate } from '@tidelog/base/typed-input';
import type { JobRetention, JobState, Kafka, Queue, QueueLimits, StoredJob } from '@tidelog/client';
import { bigintAsInteger, counted, Scheduler } from '@tidelog/base';
import { existingQueue, findJobs, jsonBytes, readQueues, RecordFilter } from '@tidelog/operations';
import { jobLossWarnings } from '@tidelog/operations/job-loss';
import { errorLine } from '@tidelog/operations/dead-letters';
import type { QueueSummary } from '@tidelog/operations/views';
import { finishedJobStates, jobStates } from '@tidelog/protocol';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { collect, withClient, withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { confirmTopicDeletion, confirmWarnings } from '../support/confirmation.ts';
import { confirmTime } from '../support/dates.ts';
import { printLines } from '../support/escaped-console.ts';
import { examples } from '../support/help-examples.ts';
import { printDone, printJson, printNames, printNone, printTable } from '../support/output.ts';
import { StatusLine } from '../support/status-line.ts';
import { onStopSignal } from '../support/stop-signal.ts';
import { milliseconds } from '../support/units.ts';

/** The options of all subcommands. Each subcommand declares those that it reads. */
interface Flags extends CommonFlags, QueueLimits, JobRetention {
  readonly names?: boolean;
  readonly state: JobState;
  readonly max?: number;
  readonly after?: string;
  readonly all?: boolean;
  readonly none?: boolean;
  readonly id?: readonly string[];
  readonly replace?: boolean;
  readonly at?: number;
  readonly name?: string;
  readonly value: string;
  readonly raw?: boolean;
  readonly priority?: number;
  readonly delayMs?: number;
  readonly cron?: string;
  readonly timeZone?: string;
  readonly everyMs?: number;
  readonly contains?: string;
  readonly filter?: string;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

interface ActionContext {
  readonly kafka: Kafka;
  readonly filter: RecordFilter;
}

/** Resolves with a confirmation, unless it has printed its own result. `id` is the second argument. */
type Action = (queue: Queue<Buffer>, flags: Flags, id: string, context: ActionContext) => Promise<string | void>;

const noQueues = 'There are no queues.';
const shownCharacters = 80;
const figures = ['waiting', 'delayed', 'active', 'dead', 'completedPerMinute', 'failedPerMinute', 'workers'] as const;

export function addQueues(program: Command): void {
  const queues = program.command('queues').description('show and manage job queues, their jobs and their schedules');
  withCommonOptions(queues.command('list').description('list queues with their job counts and workers'))
    .argument('[queues...]', 'queue names (default: all queues)')
    .option('--names', 'print only the names, one per line')
    .addHelpText('after', examples('queues list', 'queues list emails --json'))
    .action((names: string[], flags: Flags) => withClient(flags, (kafka) => list(kafka, names, flags)));
  const add = (example: string, description: string, action: Action): Command => {
    const command = withCommonOptions(queues.command(example.split(' ')[0] ?? '').description(description));
    command.argument('<queue>', 'queue name').addHelpText('after', examples(`queues ${example}`));
    return command.action(async () => {
      const [name = '', id = ''] = command.args;
      const flags = command.opts<Flags>();
      const done = await withClient(flags, async (kafka) => {
        const filter = new RecordFilter(Scheduler.of(kafka.cluster.world), {
          text: flags.contains,
          where: flags.filter,
        });
        return await action(await existingQueue(kafka, name), flags, id, { filter, kafka });
      });
      if (done !== undefined) printDone(done, flags);
    });
  };
  add('describe emails', "show a queue's counts, limits and retention", describe);
  addJobCommands(add);
  addQueueCommands(add);
}

type AddCommand = (example: string, description: string, action: Action) => Command;

const stateOption = (states: readonly string[]): Option =>
  new Option('--state <state>', 'the state of the jobs').choices(states);

function addJobCommands(add: AddCommand): void {
  withFilters(
    add('jobs emails --state dead', 'list jobs by due time, or dead and completed jobs newest first', listJobs),
  )
    .addOption(stateOption(jobStates).default('waiting'))
    .option('-n, --max <n>', 'list at most this many jobs, up to 500', positiveNumber, 100)
    .option('--after <position>', 'continue after the previous page');
  withJobOptions(add(`add emails --value '{"to":"ada@example.com"}'`, 'add a job to an existing queue', addJob))
    .option('--id <id>', 'a custom ID; nothing is added while an unfinished job has it', (id) => [id])
    .option('--replace', 'take the place of an unfinished job with this --id, and start after its run')
    .option('--delay-ms <ms>', 'how long the job waits before it is due', positiveDuration);
  add('get emails welcome-42', 'show a job with its value, and its result or stack trace', get).argument(
    '<id>',
    'job ID',
  );
  add('cancel emails welcome-42', 'remove a job in any state', cancel).argument('<id>', 'job ID');
  add('reschedule emails welcome-42', 'change when a waiting or delayed job is due', reschedule)
    .argument('<id>', 'job ID')
    .option('--at <time>', 'the due time in ISO 8601 format (default: now)', timeOf);
  withFilters(add('redrive emails --all', 'run dead jobs again, with their attempts reset', redrive))
    .option('--dry-run', 'only list the selected jobs')
    .addOption(new Option('--all', 'redrive all dead jobs').conflicts(['max', 'id']))
    .addOption(new Option('-n, --max <n>', 'redrive the oldest n dead jobs').argParser(positiveNumber).conflicts('id'))
    .option('--id <id>', 'redrive the job with this ID (repeatable)', collect, []);
}

function addQueueCommands(add: AddCommand): void {
  add('pause emails', 'stop all workers from starting jobs', (queue) =>
    queue.pause().then(() => `Paused queue ${queue.name}.`),
  );
  add('resume emails', 'end a pause', (queue) => queue.resume().then(() => `Resumed queue ${queue.name}.`));
  add('limit emails --concurrency 10 --rate 100/1m', 'change the limits for all workers together', limit)
    .option('--concurrency <n>', 'the most active jobs', positiveNumber)
    .option('--rate <jobs/duration>', 'the most jobs that start in a window', rateOf)
    .addOption(new Option('--none', 'remove all limits').conflicts(['concurrency', 'rate']));
  add('retain emails --state completed --count 1000', 'replace the bounds on completed or dead jobs', retain)
    .addOption(stateOption(finishedJobStates).makeOptionMandatory())
    .option('--count <n>', 'the most jobs to keep, or 0 for none', (text) => (text === '0' ? 0 : positiveNumber(text)))
    .option('--age-ms <ms>', 'how long a finished job stays', positiveDuration)
    .addOption(new Option('--all', 'keep all jobs').conflicts(['count', 'ageMs']))
    .option('-y, --yes', 'do not prompt if the change can delete existing jobs');
  withJobOptions(add('schedule emails ping --every-ms 60000', 'create or replace a schedule', schedule))
    .argument('<id>', 'schedule ID')
    .option('--cron <expression>', 'a cron expression, such as "0 9 * * MON"')
    .option('--time-zone <zone>', 'the IANA time zone of --cron (default: UTC)')
    .option('--every-ms <ms>', 'an interval instead of --cron', positiveDuration);
  add('schedules emails', 'list schedules by ID', listSchedules)
    .option('-n, --max <n>', 'list at most this many schedules, up to 500', positiveNumber, 100)
    .option('--after <id>', 'continue after the previous page');
  add('unschedule emails ping', 'remove a schedule', unschedule).argument('<id>', 'schedule ID');
  add('purge emails --state dead', 'remove all jobs in a state', purge)
    .addOption(stateOption(['waiting', 'delayed', ...finishedJobStates]).makeOptionMandatory())
    .option('-y, --yes', 'do not prompt on a terminal');
  add('delete emails', 'delete a queue with its jobs and schedules', remove).option(
    '-y, --yes',
    'do not prompt on a terminal',
  );
}

function withFilters(command: Command): Command {
  return command
    .option('--contains <text>', 'only the jobs with this text in their ID, name, value, headers or error')
    .option('--filter <conditions>', 'only the jobs that meet conditions such as "value.total > 100"');
}

function withJobOptions(command: Command): Command {
  return command
    .option('--value <text>', "the job's serialized value", '{}')
    .option('--raw', 'accept a value that starts like JSON, but is not')
    .option('--name <name>', "the job's name")
    .option('--priority <n>', 'from 1, which runs first, to 5 (default: 3)', positiveNumber);
}

/** A worker parses JSON by default, so a job with a typing mistake would only fail there. */
function jobValueOf({ value, raw }: Pick<Flags, 'value' | 'raw'>): Buffer {
  try {
    return Buffer.from(raw !== true && /^\s*[[{]/.test(value) ? checkedJson(value) : value);
  } catch (cause) {
    throw new Error(`invalid --value: ${(cause as Error).message}. To add it as raw text, use --raw`, { cause });
  }
}

function timeOf(text: string): number {
  const time = parseDate(text);
  if (Number.isNaN(time)) throw new InvalidArgumentError('Expected ISO 8601, for example 2027-01-01T09:00Z.');
  confirmTime('--at', text, 'changes');
  return time;
}

function positiveNumber(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Expected a whole number of at least 1.');
  return Number(text);
}

const positiveDuration = (text: string): number => positiveNumber(milliseconds(text));

function rateOf(text: string): QueueLimits['rate'] {
  const [, max, window = ''] = /^(\d+)\/(\d.*)$/.exec(text) ?? [];
  if (max === undefined) throw new InvalidArgumentError('Expected <jobs>/<duration>, for example 100/1m or 100/60000.');
  return { max: Number(max), perMs: Number(milliseconds(window)) };
}

async function list(kafka: Kafka, given: readonly string[], flags: Flags): Promise<void> {
  for (const name of given) await existingQueue(kafka, name);
  const names = given.length > 0 ? given : await kafka.listQueues();
  if (flags.names === true) return flags.json === true ? printJson(names) : printNames(names, noQueues);
  const queues = await readQueues(kafka, names);
  if (flags.json === true) printJson(queues.map(({ name, status = null }) => ({ name, status })));
  else if (queues.length === 0) printNone(noQueues);
  else printQueues(queues);
}

function printQueues(queues: readonly QueueSummary[]): void {
  printTable(queues, [
    { title: 'QUEUE', value: ({ name, status }) => (status?.isPaused === true ? `${name} (paused)` : name) },
    ...figures.map((key) => ({
      title: key.replace('PerMinute', '/min').toUpperCase(),
      value: ({ status }: QueueSummary) => status?.[key] ?? 'unknown',
      right: true,
    })),
    {
      title: 'OLDEST-DUE',
      value: ({ status }) => (status ? `${Math.round(status.oldestDueAgeMs / 1000)} s` : 'unknown'),
      right: true,
    },
  ]);
}

const describe: Action = async (queue, flags) => {
  const summary = { name: queue.name, status: await queue.describe() };
  if (flags.json === true) return printJson(summary);
  printQueues([summary]);
  const { limits, schedules = 0 } = summary.status ?? {};
  const rate = limits?.rate && `${limits.rate.max} per ${exactDurationText(limits.rate.perMs)}`;
  printLines(['', `Concurrency limit: ${limits?.concurrency ?? 'none'}`, `Rate limit: ${rate ?? 'none'}`]);
  for (const state of finishedJobStates) {
    const { count = 'none', ageMs } = summary.status?.retention[state] ?? {};
    const age = ageMs === undefined ? 'none' : exactDurationText(ageMs);
    console.log(`Kept ${state} jobs: ${summary.status?.[state] ?? 0} (count limit: ${count}, age limit: ${age})`);
  }
  return console.log(`Schedules: ${schedules}`);
};

const listSchedules: Action = async (queue, { max, after, json }) => {
  const { schedules, next } = await queue.listSchedules({ limit: max, after });
  if (json === true) return printJson({ schedules, next: next ?? null });
  if (schedules.length === 0) return printNone(`Queue ${queue.name} has no schedules.`);
  printTable(schedules, [
    { title: 'SCHEDULE', value: ({ id }) => id },
    {
      title: 'REPEATS',
      value: ({ cron, timeZone, everyMs = 0 }) =>
        cron ? `${cron} (${timeZone})` : `every ${exactDurationText(everyMs)}`,
    },
    { title: 'NEXT', value: ({ nextAt }) => timeText(nextAt) },
  ]);
  if (next !== undefined) console.error(`For the next page, add --after ${next}`);
};

const listJobs: Action = async (queue, { state, max = 1, after, json }, _, { filter }) => {
  const { jobs, next } = await findJobs(queue, { state, filter, after, limit: max });
  if (json === true) printJson({ jobs: jobs.map(jsonOf), next: next ?? null });
  else if (jobs.length === 0)
    printNone(`Queue ${queue.name} has no ${filter.isFiltering ? 'matching ' : ''}${state} jobs.`);
  else printJobs(jobs);
  if (next !== undefined && json !== true) console.error(`For the next page, add --after ${next}`);
};

const addJob: Action = async (queue, { id, replace, name, priority, delayMs, json, ...flags }) => {
  if (replace === true && id === undefined) throw new Error('--replace requires --id');
  const added = await queue.add(jobValueOf(flags), { id: id?.[0], replace, name, priority, delayMs });
  if (json === true) return printJson(added);
  return added.isDuplicate ? `Added nothing: job ${added.id} is still unfinished.` : `Added job ${added.id}.`;
};

const get: Action = async (queue, flags, id) => {
  const job = await queue.get(id);
  if (job === undefined)
    throw new Error(
      `queue ${queue.name} has no job with ID ${id}; to keep completed jobs, run "tidelog queues retain"`,
    );
  if (flags.json === true) return printJson(jsonOf(job));
  printJobs([job]);
  return printLines(`\n${String(job.bytes)}\n\n${job.stack ?? resultOf(job)}`.trimEnd().split('\n'));
};

const cancel: Action = async (queue, _, id) => {
  const state = await queue.cancel(id);
  if (state)
    return `Canceled job ${id}.${state === 'active' ? ' It was active, so its handler may still finish.' : ''}`;
  throw new Error(`queue ${queue.name} has no job with ID ${id}`);
};

const reschedule: Action = async (queue, { at }, id) => {
  if (await queue.reschedule(id, { at })) return `Rescheduled job ${id}.`;
  throw new Error(`queue ${queue.name} has no waiting or delayed job with ID ${id}`);
};

const redrive: Action = async (queue, flags, _, { filter }) => {
  const { all, max, id: ids = [], dryRun } = flags;
  if (all !== true && max === undefined && ids.length === 0 && !filter.isFiltering) {
    throw new Error('specify one of --all, --max and --id, or a filter');
  }
  if (filter.isFiltering || dryRun === true) return await redriveMatches(queue, flags, filter);
  for (const id of ids) {
    if ((await queue.get(id))?.state !== 'dead') throw new Error(`queue ${queue.name} has no dead job with ID ${id}`);
  }
  const selection = ids.length === 0 ? Math.min(max ?? Infinity, (await queue.describe())?.dead ?? 0) : ids;
  return redriveResult(queue, await redriveWithProgress(queue, selection), flags);
};

async function redriveMatches(queue: Queue<Buffer>, flags: Flags, filter: RecordFilter): Promise<string | void> {
  if (flags.id?.length) throw new Error('--id cannot be combined with a filter or --dry-run');
  const found = await findJobs(queue, { state: 'dead', filter, limit: Infinity });
  const jobs = found.jobs.reverse().slice(0, flags.max);
  const ids = jobs.map(({ id }) => id);
  if (flags.dryRun !== true) return redriveResult(queue, await redriveWithProgress(queue, ids), flags);
  if (flags.json === true) return printJson({ jobs: jobs.map(jsonOf) });
  if (jobs.length > 0) printJobs(jobs);
  return `Would move ${counted(jobs.length, 'dead job')} back to queue ${queue.name}.`;
}

const jobsPerRedrive = 1000;

/**
 * Redrives the jobs with the given IDs, or that number of the oldest jobs. Prints the counts if a request fails. Ctrl-C
 * stops it after the request in flight, so that the counts are exact.
 */
async function redriveWithProgress(queue: Queue<Buffer>, selection: readonly string[] | number): Promise<number> {
  const total = typeof selection === 'number' ? selection : selection.length;
  const status = new StatusLine();
  let redriven = 0;
  const stop = new AbortController();
  using _ = onStopSignal(() => stop.abort());
  for (let start = 0; start < total; start += jobsPerRedrive) {
    const end = Math.min(total, start + jobsPerRedrive);
    const batch = typeof selection === 'number' ? { max: end - start } : { ids: selection.slice(start, end) };
    const progress = `Moved ${redriven} of ${counted(total, 'dead job')}`;
    if (stop.signal.aborted) {
      status.clear();
      throw new Error(`interrupted. ${progress}: ${total - start} remaining`);
    }
    status.show(progress);
    try {
      redriven += await queue.redrive(batch);
    } catch (error) {
      status.clear();
      console.error(`${progress}: ${total - end} remaining, ${end - start} unconfirmed.`);
      throw error;
    }
  }
  status.clear();
  return redriven;
}

function redriveResult({ name }: Queue<Buffer>, redriven: number, { json }: Flags): string | void {
  return json === true ? printJson({ redriven }) : `Moved ${counted(redriven, 'dead job')} back to queue ${name}.`;
}

const limit: Action = async (queue, { concurrency, rate, none }) => {
  if ((concurrency ?? rate ?? none) === undefined) throw new Error('specify --concurrency, --rate or --none');
  await queue.setLimits(none === true ? { concurrency: null, rate: null } : { concurrency, rate });
  return `Changed the limits of queue ${queue.name}.`;
};

const retain: Action = async (queue, flags) => {
  const { count, ageMs, all } = flags;
  const state = flags.state as 'completed' | 'dead';
  if ((count ?? ageMs ?? all) === undefined) throw new Error('specify --count, --age-ms or --all');
  const status = await queue.describe();
  if (status !== undefined) await confirmWarnings(jobLossWarnings(status, state, { count, ageMs }), flags);
  await queue.setRetention(state, { count, ageMs });
  return `Changed the retention of ${state} jobs in queue ${queue.name}.`;
};

const schedule: Action = async (queue, { name, priority, cron, timeZone, everyMs, ...flags }, id) => {
  await queue.schedule(id, jobValueOf(flags), { name, priority, cron, timeZone, everyMs });
  return `Saved schedule ${id}.`;
};

const unschedule: Action = async (queue, _, id) => {
  if (await queue.unschedule(id)) return `Removed schedule ${id}.`;
  throw new Error(`queue ${queue.name} has no schedule with ID ${id}`);
};

const remove: Action = async (queue, flags, _, { kafka }) => {
  const subject = `queue ${queue.name} with its jobs and schedules`;
  await confirmTopicDeletion(kafka.cluster, { names: [queue.name], subject }, flags);
  await queue.delete();
  return `Deleted queue ${queue.name}.`;
};

const purge: Action = async (queue, flags, _, { kafka }) => {
  const { state, json } = flags;
  const count = (await queue.describe())?.[state] ?? 0;
  const subject = `all ${state} jobs of queue ${queue.name} (currently ${count})`;
  await confirmTopicDeletion(kafka.cluster, { names: [queue.name], subject }, flags);
  const purged = await queue.purge({ states: [state as Exclude<JobState, 'active'>] });
  return json === true ? printJson({ purged }) : `Removed ${counted(purged, `${state} job`)}.`;
};

function printJobs(jobs: readonly StoredJob<Buffer>[]): void {
  printTable(jobs, [
    { title: 'ID', value: ({ id }) => id },
    { title: 'NAME', value: ({ name }) => shortened(name) },
    { title: 'STATE', value: ({ state }) => state },
    {
      title: jobs[0]?.dueAt === undefined ? 'FINISHED' : 'DUE',
      value: ({ dueAt, finishedAt }) => timeText(dueAt ?? finishedAt),
    },
    { title: 'DURATION', value: ({ durationMs }) => (durationMs === undefined ? '' : `${durationMs} ms`), right: true },
    { title: 'ATTEMPT', value: ({ attempt }) => attempt, right: true },
    { title: 'VALUE', value: (job) => shortened(job.bytes?.toString('utf8', 0, 4 * shownCharacters) ?? 'null') },
    {
      title: jobs[0]?.state === 'active' ? 'PROGRESS' : 'RESULT',
      value: (job) => (job.error === undefined ? shortened(resultOf(job)) : errorLine(job.error)),
    },
  ]);
}

function resultOf({ error, returnValue, progress }: StoredJob): string {
  return error ?? JSON.stringify(progress ?? returnValue, bigintAsInteger) ?? '';
}

function jsonOf({ bytes, ...job }: StoredJob<Buffer>): object {
  return { ...job, value: undefined, ...jsonBytes('value', bytes) };
}

function timeText(time: number | undefined): string {
  return time === undefined ? 'never' : new Date(time).toISOString();
}

function shortened(text: string): string {
  return text.length > shownCharacters ? `${text.slice(0, shownCharacters)}...` : text;
}
