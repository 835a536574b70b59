/** The forms that add a job or a schedule to a queue. */
import { shellWord } from '@tidelog/base/shell-word';
import type { JSX } from 'preact';
import type { JobView } from '../../api/queues.ts';
import type { Payload } from '../../api/records.ts';
import { isTruncated } from '../../core/payload-text.ts';
import { ActionDialog, ActionForm, type Change, type Fields } from '../components/action-dialog.tsx';
import { Loaded } from '../components/loaded.tsx';
import { useJob } from './job-search.tsx';
import { changeOf } from './queue-change.ts';

/** The parts of an existing job that a copy starts with. */
interface JobCopy extends Pick<JobView, 'name' | 'priority'> {
  readonly value: string;
  readonly headers: Readonly<Record<string, string>>;
}

export function NewJob({ queue }: { queue: string }): JSX.Element {
  return (
    <ActionDialog kind="primary" label="New job" submitLabel="Add job" change={(field) => additionOf(queue, field)}>
      <NewJobFields />
    </ActionDialog>
  );
}

/** The New job form, filled in from a job. It loads the job, because a list has only the start of each value. */
export function CopyJobForm({ queue, id, close }: { queue: string; id: string; close: () => void }): JSX.Element {
  return (
    <Loaded resource={useJob(queue, id)}>
      {({ jobs: [job] }) => {
        const copy = job && copyOf(job);
        if (copy === undefined) {
          const obstacle =
            'The form cannot hold this job: its value or a header is binary, null, repeated or too large.';
          return (
            <div class="stack">
              <p>{job === undefined ? 'This job no longer exists.' : obstacle}</p>
              <div class="fields">
                <button type="button" onClick={close}>
                  Close
                </button>
              </div>
            </div>
          );
        }
        return (
          <ActionForm
            kind="primary"
            submitLabel="Add job"
            change={(field) => additionOf(queue, field, copy.headers)}
            close={close}
          >
            <p>The new job keeps the headers. The dead job remains until you remove it.</p>
            <NewJobFields copy={copy} />
          </ActionForm>
        );
      }}
    </Loaded>
  );
}

/** Returns undefined if the copy would differ from the job. */
function copyOf({ name, priority, value: payload, headers: pairs = [] }: JobView): JobCopy | undefined {
  const value = wholeTextOf(payload);
  const headers = new Map<string, string>();
  for (const [key, header] of pairs) {
    const text = wholeTextOf(header);
    if (text === undefined || headers.has(key)) return undefined;
    headers.set(key, text);
  }
  return value === undefined ? undefined : { name, priority, value, headers: Object.fromEntries(headers) };
}

function wholeTextOf(payload: Payload | null): string | undefined {
  return payload !== null && 'text' in payload && !isTruncated(payload) ? payload.text : undefined;
}

function additionOf(queue: string, field: Fields, headers: JobCopy['headers'] = {}): Change {
  const body = { ...jobOf(field), id: field('id') || undefined, delayMs: Number(field('delayMs')) || undefined };
  const replace = body.id !== undefined && field('replace') !== '';
  const change = changeOf(queue, 'jobs', { ...body, replace, headers }, [
    'add',
    ...flagsOf(body),
    replace ? '--replace' : '',
  ]);
  // `tidelog queues add` cannot set headers.
  return Object.keys(headers).length === 0 ? change : { ...change, command: undefined };
}

function NewJobFields({ copy }: { copy?: JobCopy }): JSX.Element {
  return (
    <>
      <JobFields copy={copy} />
      <label class="field">
        Custom ID (optional) <input class="mono" name="id" autocomplete="off" />
      </label>
      <label class="switch">
        <input type="checkbox" name="replace" /> Replace an unfinished job with this ID
      </label>
      <label class="field">
        Delay in milliseconds (optional) <input type="number" min="0" name="delayMs" />
      </label>
    </>
  );
}

export function NewSchedule({ queue }: { queue: string }): JSX.Element {
  const change = (field: Fields): Change | undefined => {
    const id = field('id');
    const cron = field('cron');
    const timeZone = field('timeZone');
    const everyMs = field('everyMs');
    if (id === '' || cron + everyMs === '') return undefined;
    const options = { ...(cron === '' ? { everyMs: Number(everyMs) } : { cron, timeZone }), ...jobOf(field) };
    return changeOf(queue, 'schedule', { id, ...options }, ['schedule', shellWord(id), ...flagsOf(options)]);
  };
  return (
    <ActionDialog kind="plain" label="New schedule" submitLabel="Save schedule" change={change}>
      {(field) => (
        <>
          <label class="field">
            Schedule ID (replaces a schedule with this ID) <input class="mono" name="id" autocomplete="off" />
          </label>
          <label class="field">
            Cron expression <input class="mono" name="cron" placeholder="0 9 * * MON" autocomplete="off" />
          </label>
          {field('cron') === '' ? (
            <label key="everyMs" class="field">
              Or an interval in milliseconds <input type="number" min="1000" name="everyMs" />
            </label>
          ) : (
            <label key="timeZone" class="field">
              Time zone <input name="timeZone" defaultValue="UTC" required />
            </label>
          )}
          <JobFields />
        </>
      )}
    </ActionDialog>
  );
}

function JobFields({ copy }: { copy?: JobCopy | undefined }): JSX.Element {
  return (
    <>
      <label class="field">
        Value{' '}
        <textarea
          class="mono"
          name="value"
          rows={copy ? 5 : 3}
          defaultValue={copy?.value}
          placeholder="{}"
          spellcheck={false}
        />
      </label>
      <label class="field">
        Job name (optional) <input name="name" defaultValue={copy?.name} autocomplete="off" />
      </label>
      <label class="field">
        Priority, from 1 (first) to 5{' '}
        <input type="number" min="1" max="5" name="priority" defaultValue={copy?.priority} placeholder="3" />
      </label>
    </>
  );
}

function jobOf(field: Fields) {
  const priority = Number(field('priority')) || undefined;
  return { value: field('value') || '{}', name: field('name') || undefined, priority };
}

/** The CLI names its flags after the fields of the request: `delayMs` is `--delay-ms`. */
function flagsOf(body: Readonly<Record<string, string | number | undefined>>): string[] {
  return Object.entries(body).flatMap(([name, value]) =>
    value === undefined ? [] : `--${name.replaceAll(/[A-Z]/g, '-$&').toLowerCase()} ${shellWord(String(value))}`,
  );
}
