/** The forms that add a job or a schedule to a queue, and the one that edits a schedule. */
import { exactDurationText } from '@tidelog/base/format';
import { shellWord } from '@tidelog/base/shell-word';
import { checkedJson, parseName } from '@tidelog/base/typed-input';
import type { JSX } from 'preact';
import type { JobView, ScheduleView } from '../../api/queues.ts';
import { scheduleFact } from '../../core/conditions.ts';
import { isTruncated } from '../../core/payload-text.ts';
import { ActionDialog, ActionForm, Obstacle, type Change } from '../components/action-dialog.tsx';
import { Field, type Fields } from '../components/field.tsx';
import { Loaded } from '../components/loaded.tsx';
import { duration, errorOf, exactName, integer, type Parser } from '../data/parsers.ts';
import { useJob } from './job-search.tsx';
import { changeOf } from './queue-change.ts';

/** The parts of an existing job that a form starts with. */
interface JobDraft extends Pick<JobView, 'name' | 'priority'> {
  readonly value: string;
}

const addedText = ({ id }: { id: string }): string => `Added job ${id}.`;

export function NewJob({ queue }: { queue: string }): JSX.Element {
  return (
    <ActionDialog
      kind="primary"
      label="New job"
      submitLabel="Add job"
      change={(field) => additionOf(queue, field)}
      doneText={addedText}
    >
      <NewJobFields />
    </ActionDialog>
  );
}

/** The New job form, filled in from a job. It loads the job, because a list has only the start of each value. */
export function CopyJobForm({ queue, id, close }: { queue: string; id: string; close: () => void }): JSX.Element {
  return (
    <Loaded resource={useJob(queue, id)}>
      {({ jobs: [job] }) => {
        if (job === undefined) return <Obstacle text="This job no longer exists." close={close} />;
        const draft = draftOf(job);
        if (draft === undefined)
          return (
            <Obstacle
              text="The form cannot hold this job: its value is binary, null or too large, or has a carriage return."
              close={close}
            />
          );
        return (
          <ActionForm
            kind="primary"
            submitLabel="Add job"
            change={(field) => additionOf(queue, field, id)}
            doneText={addedText}
            close={close}
          >
            <p>
              The new job keeps the headers, the attempt limit and the backoff. The dead job remains until you remove
              it.
            </p>
            <NewJobFields draft={draft} />
          </ActionForm>
        );
      }}
    </Loaded>
  );
}

/** Returns undefined if the form would change the value. A text area turns a carriage return into a line feed. */
function draftOf({ name, priority, value }: Pick<JobView, 'name' | 'priority' | 'value'>): JobDraft | undefined {
  const isWhole = value !== null && 'text' in value && !isTruncated(value) && !value.text.includes('\r');
  return isWhole ? { name, priority, value: value.text } : undefined;
}

function idOfAtMost(maxBytes: number): Parser<string> {
  const parse = (text: string): string => {
    const bytes = new TextEncoder().encode(text).length;
    if (bytes > maxBytes) throw new Error(`This ID has ${bytes} bytes. Expected at most ${maxBytes}`);
    return parseName(text);
  };
  return { parse };
}

function additionOf(queue: string, field: Fields, copyOf?: string): Change {
  const job = {
    ...jobOf(field),
    id: field.parse('id', idOfAtMost(255)),
    delayMs: field.parse('delayMs', duration()) || undefined,
  };
  const replace = job.id !== undefined && field('replace') !== '';
  // The queue itself would replace a dead or completed job with the ID.
  const expected = job.id === undefined ? {} : { [replace ? 'isFinished' : 'exists']: false };
  const words = ['add', ...flagsOf(job, field), replace ? '--replace' : ''];
  const change = changeOf(queue, 'jobs', { body: { ...job, replace, copyOf }, expected }, words);
  // `tidelog queues add` cannot copy the other options.
  return copyOf === undefined ? change : { ...change, command: undefined };
}

function NewJobFields({ draft }: { draft?: JobDraft }): JSX.Element {
  return (
    <>
      <JobFields draft={draft} />
      <Field label="Custom ID (optional)" name="id" />
      <label class="switch">
        <input type="checkbox" name="replace" /> Replace an unfinished job with this ID
      </label>
      <Field label="Delay (optional)" name="delayMs" placeholder="10 minutes" />
    </>
  );
}

/** The broker checks the values of the fields. */
function parseCron(text: string): string {
  if (/^(@[a-z]+|\S+(\s+\S+){4,5})$/.test(text.trim())) return text.trim();
  throw new Error('Expected minute, hour, day, month and weekday, as in 0 9 * * MON for Mondays at 9:00');
}

function parseTimeZone(text: string): string {
  try {
    new Date().toLocaleString('en', { timeZone: text.trim() });
    return text.trim();
  } catch (cause) {
    throw new Error('Expected a time zone such as Europe/Berlin, UTC or +01:00', { cause });
  }
}

/** Edits a schedule, or adds one if `of` is omitted. Renders nothing if the form cannot hold the schedule's job. */
export function EditSchedule({ queue, of }: { queue: string; of?: ScheduleView }): JSX.Element | null {
  const draft = of?.job && draftOf(of.job);
  if (of !== undefined && draft === undefined) return null;
  const change = (field: Fields): Change | undefined => {
    const id = of?.id ?? field.parse('id', idOfAtMost(200));
    const cron = field.parse('cron', { parse: parseCron });
    const timeZone = field.parse('timeZone', { parse: parseTimeZone });
    const everyMs = field.parse('everyMs', duration(1000));
    const options = { ...(cron === undefined ? { everyMs } : { cron, timeZone }), ...jobOf(field) };
    if (id === undefined || (cron === undefined ? everyMs : timeZone) === undefined) return undefined;
    const expected = of === undefined ? { exists: false } : { schedule: scheduleFact(of) };
    const request = { body: { id, ...options, keepsOptions: of !== undefined }, expected };
    return changeOf(queue, 'schedule', request, ['schedule', shellWord(id), ...flagsOf(options, field)]);
  };
  const button =
    of === undefined
      ? ({ kind: 'plain', label: 'New schedule' } as const)
      : ({ kind: 'row', label: 'Edit', title: `Edit schedule ${of.id}` } as const);
  return (
    <ActionDialog {...button} submitLabel="Save schedule" change={change}>
      {(field) => (
        <>
          {of === undefined && <Field label="Schedule ID" name="id" />}
          <Field label="Cron expression" name="cron" placeholder="0 9 * * MON" defaultValue={of?.cron} />
          {field('cron') === '' ? (
            <Field
              key="everyMs"
              label="Or an interval"
              name="everyMs"
              placeholder="90 minutes"
              defaultValue={of?.everyMs && exactDurationText(of.everyMs)}
            />
          ) : (
            <Field key="timeZone" label="Time zone" name="timeZone" defaultValue={of?.timeZone ?? 'UTC'} />
          )}
          <JobFields draft={draft} />
        </>
      )}
    </ActionDialog>
  );
}

const json: Parser<string> = { parse: checkedJson };

function JobFields({ draft }: { draft: JobDraft | undefined }): JSX.Element {
  const isRaw = draft !== undefined && (draft.value === '' || errorOf(json, draft.value) !== undefined);
  return (
    <>
      <Field label="Value" name="value" rows={draft ? 5 : 3} defaultValue={draft?.value} placeholder="{}" />
      <label class="switch">
        <input type="checkbox" name="raw" defaultChecked={isRaw} /> Raw text instead of JSON
      </label>
      <Field label="Job name (optional)" name="name" defaultValue={draft?.name} />
      <Field label="Priority, from 1 (first) to 5" name="priority" defaultValue={draft?.priority} placeholder="3" />
    </>
  );
}

function jobOf(field: Fields) {
  const value = field('raw') === '' ? (field.parse('value', json) ?? '{}') : field('value');
  return {
    value,
    name: field.parse('name', exactName),
    priority: field.parse('priority', integer({ min: 1, max: 5 })),
  };
}

/** The CLI names its flags after the fields of the request: `delayMs` is `--delay-ms`. */
function flagsOf(body: Readonly<Record<string, string | number | undefined>>, field: Fields): string[] {
  const flags = Object.entries(body).flatMap(([name, value]) =>
    value === undefined ? [] : `--${name.replaceAll(/[A-Z]/g, '-$&').toLowerCase()} ${shellWord(String(value))}`,
  );
  return field('raw') === '' ? flags : [...flags, '--raw'];
}
