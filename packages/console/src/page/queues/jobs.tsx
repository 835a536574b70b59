/** The jobs of a queue in one state or with one ID, and the buttons that change them. */
import {
  agoText,
  clockText,
  countOf,
  countText,
  durationText,
  exactDurationText,
  timeText,
} from '@tidelog/base/format';
import { shellWord } from '@tidelog/base/shell-word';
import { jobLossWarnings } from '@tidelog/operations/job-loss';
import { errorLine } from '@tidelog/operations/dead-letters';
import type { QueueStatus } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { JobView } from '../../api/queues.ts';
import { lineOf } from '../../core/payload-text.ts';
import { retentionText } from '../../core/queue-text.ts';
import { linkTo, replaceQuery, type Route } from '../app/route.ts';
import { ActionDialog, type Change } from '../components/action-dialog.tsx';
import { settingLoss } from '../components/confirm-loss.tsx';
import { DebouncedInput } from '../components/debounced-input.tsx';
import { Field, type Fields } from '../components/field.tsx';
import { Loaded, LoadedAt } from '../components/loaded.tsx';
import { ModalButton } from '../components/modal-button.tsx';
import { duration, instant, integer } from '../data/parsers.ts';
import { PayloadView } from '../records/payload-view.tsx';
import { RetryForm, useJobs } from './job-search.tsx';
import { CopyJobForm } from './new-job.tsx';
import { changeOf } from './queue-change.ts';

interface JobsProps {
  readonly queue: string;
  readonly state: JobView['state'];
  readonly status: QueueStatus;
  readonly route: Route;
}

export function jobFilterOf({ query }: Route): Record<'text' | 'where', string> {
  return { text: query.get('text') ?? '', where: query.get('where') ?? '' };
}

export function relativeText(time: number): string {
  const now = Date.now();
  return time > now ? `in ${durationText(time - now)}` : agoText(time, now);
}

export function Jobs({ queue, state, status, route }: JobsProps): JSX.Element {
  const id = route.query.get('id') ?? '';
  const after = route.query.get('after') ?? '';
  const filter = jobFilterOf(route);
  const isSearch = filter.text !== '' || filter.where !== '';
  const page = useJobs(queue, { state, id, after, ...filter });
  const count = id === '' ? status[state] : 0;
  const isFinished = state === 'dead' || state === 'completed';
  return (
    <section>
      <div class="tools">
        <DebouncedInput label="Find a job by ID" value={id} onChange={(text) => replaceQuery(route, { id: text })} />
        {state === 'dead' && count > 0 && (
          <ModalButton class="primary" label={isSearch ? 'Retry matches' : 'Retry all'} title="Retry dead jobs">
            {(close) => <RetryForm queue={queue} filter={filter} close={close} />}
          </ModalButton>
        )}
        {isFinished && <Retention key={state} queue={queue} state={state} status={status} />}
        {/* A purge ignores the filter, so it is not offered next to a filtered list. */}
        {state !== 'active' && count > 0 && !isSearch && <Purge queue={queue} state={state} count={count} />}
        {id === '' && <JobFilters route={route} filter={filter} />}
      </div>
      {isFinished && <p class="quiet before">{retentionText(state, status.retention[state])}</p>}
      {isSearch && <LoadedAt time={page.since} refresh={page.refresh} />}
      <Loaded resource={page}>
        {({ jobs, next }) => (
          <>
            {jobs.length === 0 && (
              <p class="quiet">
                {id === ''
                  ? `No ${after === '' ? '' : 'more '}${state} jobs${isSearch ? ' match' : ''}.`
                  : `No job has this ID. ${retentionText('completed', status.retention.completed)}`}
              </p>
            )}
            <ul class="jobs">
              {jobs.map((job) => (
                <Job key={job.id} queue={queue} job={job} isOpen={id !== ''} />
              ))}
            </ul>
            <PageLinks route={route} next={next} />
          </>
        )}
      </Loaded>
    </section>
  );
}

function JobFilters({ route, filter }: { route: Route; filter: Record<'text' | 'where', string> }): JSX.Element {
  const set = (name: string) => (text: string) => replaceQuery(route, { [name]: text, after: undefined });
  return (
    <div class="filters">
      <DebouncedInput label="Data or error contains" value={filter.text} onChange={set('text')} />
      <DebouncedInput
        label="Filter"
        placeholder="Filter: value.total > 100"
        value={filter.where}
        onChange={set('where')}
      />
    </div>
  );
}

function Purge({ queue, state, count }: Pick<JobsProps, 'queue' | 'state'> & { count: number }): JSX.Element {
  return (
    <ActionDialog
      kind="danger"
      label="Purge"
      title={`Purge the ${state} jobs`}
      submitLabel={`Remove ${countOf(count, 'job')}`}
      change={(field) =>
        changeOf(queue, 'purge', { body: { state }, expected: field('any') === '' ? { [state]: count } : {} }, [
          'purge',
          '--state',
          state,
        ])
      }
    >
      <p>All {state} jobs are removed permanently.</p>
      <label class="switch">
        <input type="checkbox" name="any" /> Even if their number has changed
      </label>
    </ActionDialog>
  );
}

const scrollToTop = (): void => window.scrollTo(0, 0);

export function PageLinks({ route, next }: { route: Route; next: string | undefined }): JSX.Element {
  const linkAfter = (after?: string): string => linkTo(route.parts, { ...Object.fromEntries(route.query), after });
  return (
    <p class="fields after">
      {route.query.has('after') && (
        <a href={linkAfter()} onClick={scrollToTop}>
          First page
        </a>
      )}
      {next !== undefined && (
        <a href={linkAfter(next)} onClick={scrollToTop}>
          Next page
        </a>
      )}
    </p>
  );
}

interface RetentionProps extends Pick<JobsProps, 'queue' | 'status'> {
  readonly state: keyof QueueStatus['retention'];
}

function Retention({ queue, state, status }: RetentionProps): JSX.Element {
  const bounds = status.retention[state];
  const retain = (field: Fields): Change => {
    const count = field.parse('count', integer());
    const ageMs = field.parse('ageMs', duration(1));
    const flags = [field('count') && `--count ${count}`, field('ageMs') && `--age-ms ${ageMs}`].join(' ').trim();
    const request = { body: { state, count, ageMs }, expected: { retention: status.retention } };
    const change = changeOf(queue, 'retain', request, ['retain', '--state', state, flags || '--all']);
    return { ...change, loss: settingLoss('the retention', 'jobs', jobLossWarnings(status, state, { count, ageMs })) };
  };
  return (
    <ActionDialog kind="plain" label="Retention" submitLabel="Save retention" change={retain}>
      <p>The oldest {state} jobs beyond either limit are removed permanently. An empty field means no limit.</p>
      <Field label="Jobs to keep" name="count" defaultValue={bounds.count} />
      <Field
        label="Age"
        name="ageMs"
        placeholder="7 days"
        defaultValue={bounds.ageMs && exactDurationText(bounds.ageMs)}
      />
    </ActionDialog>
  );
}

function Job({ queue, job, isOpen }: { queue: string; job: JobView; isOpen: boolean }): JSX.Element {
  const { id, name, state, error, stack, attempt, interruptions, priority, createdAt, value, durationMs, returnValue } =
    job;
  const time = job.dueAt ?? job.finishedAt ?? createdAt;
  const event = eventOf(state);
  return (
    <li>
      <div>
        <p>
          <a class="mono" href={linkTo(['queues', queue, state], { id })}>
            {id}
          </a>{' '}
          {name} {isOpen && `(${state})`}
        </p>
        {error !== undefined && <p class="error">{isOpen ? error : errorLine(error)}</p>}
        {!isOpen && returnValue !== undefined && <p class="mono preview">Returned {returnValue}</p>}
        {job.progress !== undefined && <p class="mono">Progress {job.progress}</p>}
        <p class="quiet">
          {event} {relativeText(time)} ({clockText(new Date(time), new Date())}). Attempt {attempt}, priority {priority}
          , added {relativeText(createdAt)}.{interruptions > 0 && ` Interrupted ${countOf(interruptions, 'time')}.`}
          {durationMs !== undefined && ` Ran for ${countText(durationMs)} ms.`}
        </p>
      </div>
      <JobActions queue={queue} job={job} />
      {isOpen ? <JobContent job={job} /> : value !== null && <ValuePreview value={value} />}
      {isOpen && returnValue !== undefined && (
        <details open>
          <summary>Return value</summary>
          <pre>{returnValue}</pre>
        </details>
      )}
      {stack !== undefined && (
        <details open={isOpen}>
          <summary>Stack trace</summary>
          <pre>{stack}</pre>
        </details>
      )}
    </li>
  );
}

function eventOf(state: string): string {
  if (state === 'completed') return 'Completed';
  return state === 'dead' ? 'Failed' : 'Due';
}

export function ValuePreview({ value }: { value: NonNullable<JobView['value']> }): JSX.Element {
  const [isExpanded, setExpanded] = useState(false);
  return (
    <details onToggle={({ currentTarget }) => setExpanded(currentTarget.open)}>
      <summary class="mono preview">{lineOf(value) || 'empty value'}</summary>
      {isExpanded && <PayloadView name="Value" payload={value} whenTruncated="Open the job to see more." />}
    </details>
  );
}

function JobContent({ job: { value, headers = [] } }: { job: JobView }): JSX.Element {
  return (
    <div>
      {value !== null && (
        <PayloadView name="Value" payload={value} whenTruncated='"tidelog queues get" prints the whole value.' />
      )}
      {headers.map(([name, header], index) => (
        <p key={index} class="quiet">
          Header{' '}
          <span class="mono">
            {name}: {lineOf(header)}
          </span>
        </p>
      ))}
    </div>
  );
}

function JobActions({ queue, job }: { queue: string; job: JobView }): JSX.Element {
  const { id, state, createdAt, dueAt, finishedAt = null } = job;
  const word = shellWord(id);
  const expected = { createdAt, state, finishedAt };
  const reschedule = (field: Fields): Change => {
    const at = field.parse('at', instant);
    // A delayed job that has become due can still be rescheduled.
    const request = { body: { id, at }, expected: { createdAt, dueAt } };
    return changeOf(queue, 'reschedule', request, ['reschedule', word, at ? `--at ${new Date(at).toJSON()}` : '']);
  };
  return (
    <div class="fields">
      {state === 'dead' && (
        <ActionDialog
          kind="row"
          label="Retry"
          title={`Retry job ${id}`}
          submitLabel="Retry job"
          change={() => changeOf(queue, 'redrive', { body: { ids: [id] }, expected }, ['redrive', '--id', word])}
        >
          <p>The job returns to the queue with its attempts reset, and a worker runs it again.</p>
        </ActionDialog>
      )}
      {state === 'dead' && (
        <ModalButton class="small" label="Copy to new job" title={`New job from ${id}`}>
          {(close) => <CopyJobForm queue={queue} id={id} close={close} />}
        </ModalButton>
      )}
      {(state === 'waiting' || state === 'delayed') && (
        <ActionDialog
          kind="row"
          label="Reschedule"
          title={`Reschedule job ${id}`}
          submitLabel="Reschedule"
          change={reschedule}
        >
          <Field label="Due time, or empty for now" name="at" placeholder={timeText(dueAt ?? createdAt)} />
        </ActionDialog>
      )}
      <ActionDialog
        kind="danger"
        label="Remove"
        title={`Remove job ${id}`}
        submitLabel="Remove job"
        change={() => changeOf(queue, 'cancel', { body: { id }, expected }, ['cancel', word])}
      >
        <p>
          The {state} job is removed permanently.{state === 'active' && ' Its signal aborts.'}
        </p>
      </ActionDialog>
    </div>
  );
}
