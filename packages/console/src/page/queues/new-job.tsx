/** The forms that add a job or a schedule to a queue. */
import type { JSX } from 'preact';
import { shellWord } from '../../core/shell-word.ts';
import { ActionDialog, type Change, type Fields } from '../components/action-dialog.tsx';
import { changeOf } from './jobs.tsx';

export function NewJob({ queue }: { queue: string }): JSX.Element {
  const change = (field: Fields): Change => {
    const body = { ...jobOf(field), id: field('id') || undefined, delayMs: Number(field('delayMs')) || undefined };
    const replace = body.id !== undefined && field('replace') !== '';
    return changeOf(queue, 'jobs', { ...body, replace }, ['add', ...flagsOf(body), replace ? '--replace' : '']);
  };
  return (
    <ActionDialog kind="primary" label="New job" submitLabel="Add job" change={change}>
      <JobFields />
      <label class="field">
        Custom ID (optional) <input class="mono" name="id" autocomplete="off" />
      </label>
      <label class="switch">
        <input type="checkbox" name="replace" /> Replace an unfinished job with this ID
      </label>
      <label class="field">
        Delay in milliseconds (optional) <input type="number" min="0" name="delayMs" />
      </label>
    </ActionDialog>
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

function JobFields(): JSX.Element {
  return (
    <>
      <label class="field">
        Value <textarea class="mono" name="value" rows={3} placeholder="{}" spellcheck={false} />
      </label>
      <label class="field">
        Job name (optional) <input name="name" autocomplete="off" />
      </label>
      <label class="field">
        Priority, from 1 (first) to 5 <input type="number" min="1" max="5" name="priority" placeholder="3" />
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
