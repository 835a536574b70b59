/** The page of one job queue: its counts, throughput, limits, jobs and schedules. */
import { countText, exactDurationText, timeText } from '@tidelog/base/format';
import { shellWord } from '@tidelog/base/shell-word';
import type { QueueHistory, QueueStatus, QueueSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import type { SchedulePage, ScheduleView } from '../../api/queues.ts';
import { scheduleFact } from '../../core/conditions.ts';
import { oldestDueText, queueState } from '../../core/queue-text.ts';
import { goTo, linkTo, type Route } from '../app/route.ts';
import { ActionDialog, type Change } from '../components/action-dialog.tsx';
import { Command } from '../components/command.tsx';
import { ConfirmByName } from '../components/confirm-by-name.tsx';
import { Empty } from '../components/empty.tsx';
import { Field, type Fields } from '../components/field.tsx';
import { Loaded } from '../components/loaded.tsx';
import { State } from '../components/state.tsx';
import { Tabs } from '../components/tabs.tsx';
import { TimeChart } from '../components/time-chart.tsx';
import { pathOf } from '../data/api-client.ts';
import { ChangeScope } from '../data/change-scope.ts';
import { duration, integer } from '../data/parsers.ts';
import { useResource } from '../data/use-resource.ts';
import { jobFilterOf, Jobs, PageLinks, relativeText, ValuePreview } from './jobs.tsx';
import { EditSchedule, NewJob } from './new-job.tsx';
import { changeOf } from './queue-change.ts';

const counted = [
  ['waiting', 'Waiting'],
  ['active', 'Active'],
  ['delayed', 'Delayed'],
  ['dead', 'Dead'],
] as const;
const states = [...counted, ['completed', 'Completed']] as const;
const activity = [
  ['completedPerMinute', 'Completed/min'],
  ['failedPerMinute', 'Failed/min'],
  ['workers', 'Workers'],
] as const;
/** The number of completed jobs is no figure, because it shows only how many the queue keeps. */
export const figures = [...counted, ...activity] as const;
const tabs = { ...Object.fromEntries(states), schedules: 'Schedules' };

interface OfQueue {
  readonly queue: string;
  readonly status: QueueStatus;
}

export function Queue({ name, route }: { name: string; route: Route }): JSX.Element {
  const queue = useResource<QueueSummary>(pathOf('queues', name), { everyMs: 3000 });
  const tab = route.parts[2] ?? 'waiting';
  const state = states.find(([key]) => key === tab)?.[0];
  return (
    <ChangeScope.Provider value={{ path: pathOf('queues', name), topicId: queue.data?.topicId }}>
      <header class="bar">
        <h1>
          <a href={linkTo(['queues'])}>Queues</a> <span class="mono">{name}</span>
        </h1>
        <div class="fields">
          {queue.data?.status && <QueueActions queue={name} status={queue.data.status} />}
          {queue.data && <DeleteQueue {...queue.data} />}
        </div>
      </header>
      <Loaded resource={queue}>
        {(data) => (
          <div class="queue-view">
            <p class="summary before">
              <State tone={queueState(data).tone}>{queueState(data).text}</State>
            </p>
            {data.status && (
              <>
                <Figures status={data.status} />
                <History queue={name} />
                <Tabs
                  label="Jobs and schedules"
                  base={['queues', name]}
                  tabs={tabs}
                  current={tab}
                  counts={countsOf(data.status)}
                  query={jobFilterOf(route)}
                />
                {state ? (
                  <Jobs queue={name} status={data.status} state={state} route={route} />
                ) : (
                  <section>
                    <div class="tools">
                      <EditSchedule queue={name} />
                    </div>
                    <Schedules queue={name} route={route} />
                  </section>
                )}
              </>
            )}
            <footer>
              <Command text={`tidelog queues describe ${shellWord(name)}`} />
              <a href={linkTo(['topics', name])}>Show the topic</a>
            </footer>
          </div>
        )}
      </Loaded>
    </ChangeScope.Provider>
  );
}

function countsOf({ waiting, active, delayed, dead, completed, schedules }: QueueStatus): Record<string, number> {
  return { waiting, active, delayed, dead, completed, schedules };
}

const charts = [
  ['completedPerMinute', 'Throughput (jobs/min)'],
  ['failedPerMinute', 'Failures (attempts/min)'],
] as const;

/** A placeholder reserves each chart's space, so that the buttons below do not move when the history arrives. */
function History({ queue }: Pick<OfQueue, 'queue'>): JSX.Element {
  const { data, problem } = useResource<QueueHistory>(pathOf('queues', queue, 'history'));
  return (
    <section class="two plots">
      {charts.map(([key, title]) =>
        data === undefined || data.times.length < 2 ? (
          <div key={key}>
            <h2>{title}</h2>
            <div class="chart quiet">{problem === undefined ? 'Waiting for samples.' : 'Cannot load the history.'}</div>
          </div>
        ) : (
          <TimeChart
            key={key}
            title={title}
            times={data.times}
            lines={{ jobs: data[key] }}
            format={countText}
            hidesLatest
          />
        ),
      )}
    </section>
  );
}

function Figures({ status }: Pick<OfQueue, 'status'>): JSX.Element {
  const { concurrency, rate } = status.limits;
  const shown = [
    ...activity.map(([key, title]) => [title, countText(status[key])]),
    ['Oldest due', oldestDueText(status)],
    ...(concurrency ? [['Concurrency limit', countText(concurrency)]] : []),
    ...(rate ? [[`Limit per ${exactDurationText(rate.perMs)}`, countText(rate.max)]] : []),
  ];
  return (
    <dl class="figures before">
      {shown.map(([title, text]) => (
        <div key={title}>
          <dt>{title}</dt>
          <dd>{text}</dd>
        </div>
      ))}
    </dl>
  );
}

function QueueActions({ queue, status: { isPaused, limits } }: OfQueue): JSX.Element {
  const pause = isPaused ? 'Resume' : 'Pause';
  const limit = (field: Fields): Change | undefined => {
    const concurrency = field.parse('concurrency', integer({ min: 1 }));
    const max = field.parse('max', integer({ min: 1 }));
    const perMs = field.parse('perMs', duration(1));
    if (max !== undefined && perMs === undefined) return undefined;
    const rate = max === undefined ? undefined : { max, perMs };
    const flags = [concurrency && `--concurrency ${concurrency}`, rate && `--rate ${rate.max}/${rate.perMs}`];
    return changeOf(queue, 'limits', { body: { concurrency, rate }, expected: { limits } }, [
      'limit',
      flags.join(' ').trim() || '--none',
    ]);
  };
  return (
    <>
      <NewJob queue={queue} />
      <ActionDialog
        kind="plain"
        label={pause}
        submitLabel={`${pause} queue`}
        change={() =>
          changeOf(queue, 'pause', { body: { isPaused: !isPaused }, expected: { isPaused } }, [pause.toLowerCase()])
        }
      >
        <p>While a queue is paused, its workers start no jobs. Active jobs continue, and jobs can still be added.</p>
      </ActionDialog>
      <ActionDialog kind="plain" label="Limits" submitLabel="Save limits" change={limit}>
        <p>The limits apply to all workers together. An empty field means no limit.</p>
        <Field label="Active jobs" name="concurrency" defaultValue={limits.concurrency} />
        <Field label="Jobs per window" name="max" defaultValue={limits.rate?.max} />
        <Field label="Window" name="perMs" defaultValue={exactDurationText(limits.rate?.perMs ?? 1000)} />
      </ActionDialog>
    </>
  );
}

function DeleteQueue({ name, topicId }: QueueSummary): JSX.Element {
  const command = `tidelog queues delete ${shellWord(name)}`;
  const change: Change = { path: pathOf('topics', name), method: 'DELETE', expected: { topicId }, command };
  return (
    <ConfirmByName label="Delete queue" name={name} change={change} onDone={() => goTo(['queues'])}>
      <p>All jobs and schedules are removed permanently. A running worker creates the queue again, empty.</p>
    </ConfirmByName>
  );
}

function Schedules({ queue, route }: { queue: string; route: Route }): JSX.Element {
  const query = new URLSearchParams({ after: route.query.get('after') ?? '' });
  const page = useResource<SchedulePage>(`${pathOf('queues', queue, 'schedules')}?${query}`);
  return (
    <Loaded resource={page}>
      {({ schedules, next }) => (
        <>
          <ScheduleList queue={queue} schedules={schedules} />
          <PageLinks route={route} next={next} />
        </>
      )}
    </Loaded>
  );
}

function ScheduleList({ queue, schedules }: { queue: string; schedules: SchedulePage['schedules'] }): JSX.Element {
  if (schedules.length === 0)
    return (
      <Empty
        title="No schedules. Create one with queue.schedule(), or:"
        command={`tidelog queues schedule ${shellWord(queue)} ping --every-ms 60000`}
      />
    );
  return (
    <ul class="jobs">
      {schedules.map((schedule) => (
        <Schedule key={schedule.id} queue={queue} schedule={schedule} />
      ))}
    </ul>
  );
}

function Schedule({ queue, schedule }: { queue: string; schedule: ScheduleView }): JSX.Element {
  const { id, cron, timeZone, everyMs = 0, nextAt, job } = schedule;
  const removal = { body: { id }, expected: { schedule: scheduleFact(schedule) } };
  return (
    <li>
      <div>
        <p>
          <span class="mono">{id}</span> {job?.name}
        </p>
        <p class="quiet">
          {cron ? `${cron} (${timeZone})` : `Every ${exactDurationText(everyMs)}`}. Next job:{' '}
          {nextAt === undefined ? 'never' : `${timeText(nextAt)}, ${relativeText(nextAt)}`}.
          {job && ` Priority ${job.priority}.`}
        </p>
      </div>
      <div class="fields">
        <EditSchedule queue={queue} of={schedule} />
        <ActionDialog
          kind="danger"
          label="Remove"
          title={`Remove schedule ${id}`}
          submitLabel="Remove schedule"
          change={() => changeOf(queue, 'unschedule', removal, ['unschedule', shellWord(id)])}
        >
          <p>The schedule adds no more jobs, unless an application declares it again.</p>
        </ActionDialog>
      </div>
      {job?.value && <ValuePreview value={job.value} />}
    </li>
  );
}
