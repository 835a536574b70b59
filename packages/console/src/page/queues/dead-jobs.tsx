/** The dead jobs of a queue, each with its error and its payload, and the buttons that retry them. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { DeadJobPage, DeadJobView } from '../../api/queues.ts';
import type { RecordPage } from '../../api/records.ts';
import { agoText, countOf, countText } from '../../core/format.ts';
import { lineOf } from '../../core/payload-text.ts';
import { maxRedriven } from '../../core/queue-text.ts';
import { shellWord } from '../../core/shell-word.ts';
import { linkTo } from '../app/route.ts';
import { ActionDialog } from '../components/action-dialog.tsx';
import { Loaded } from '../components/loaded.tsx';
import { pathOf } from '../data/api-client.ts';
import { useResource } from '../data/use-resource.ts';
import { RecordDetail } from '../records/record-detail.tsx';

export function DeadJobs({ queue, count }: { queue: string; count: number | undefined }): JSX.Element {
  const page = useResource<DeadJobPage>(pathOf('queues', queue, 'dead'));
  return (
    <section class="part">
      <div class="tools">
        <h2 class="verdict">Dead jobs</h2>
        {count !== undefined && count > 0 && <RetryAll queue={queue} count={count} />}
      </div>
      <Loaded resource={page}>
        {({ topic, jobs, isComplete }) => (
          <>
            {jobs.length === 0 && <p class="quiet">None. A job is listed here after its last attempt has failed.</p>}
            <ul class="jobs">
              {jobs.map((job) => (
                <DeadJob key={`${job.partition}@${job.offset}`} queue={queue} topic={topic} job={job} />
              ))}
            </ul>
            {!isComplete && (
              <p class="quiet after">
                These are the oldest ones. <a href={linkTo(['topics', topic])}>Search {topic}</a> for newer ones.
              </p>
            )}
          </>
        )}
      </Loaded>
    </section>
  );
}

function RetryAll({ queue, count }: { queue: string; count: number }): JSX.Element {
  const max = Math.min(count, maxRedriven);
  const label = count > max ? `Retry the oldest ${countText(max)}` : 'Retry all';
  const command = `queues redrive ${shellWord(queue)} --max ${max}`;
  return (
    <ActionDialog
      kind="primary"
      label={label}
      submitLabel={`Retry ${countOf(max, 'job')}`}
      change={() => ({ path: pathOf('queues', queue, 'redrive'), method: 'POST', body: { max }, command })}
    >
      <p>The jobs return to the queue with their attempts reset, and the workers run them again.</p>
    </ActionDialog>
  );
}

function DeadJob({ queue, topic, job }: { queue: string; topic: string; job: DeadJobView }): JSX.Element {
  const { id, error, attempts, failedAt, partition, offset, value } = job;
  const [isOpen, setOpen] = useState(false);
  const body = { jobs: [{ partition, offset }] };
  const command = `queues redrive ${shellWord(queue)} --id ${shellWord(id)}`;
  return (
    <li>
      <div>
        <p class="error">{error.split('\n')[0]}</p>
        <p class="mono preview">{value === null ? <i>no value</i> : lineOf(value)}</p>
        <p class="quiet" title={new Date(failedAt).toJSON()}>
          Failed {agoText(failedAt, Date.now())} after {countOf(attempts, 'attempt')}. Job {id}
        </p>
      </div>
      <div class="fields">
        <button
          type="button"
          class="small"
          aria-expanded={isOpen}
          aria-label={`Details of job ${id}`}
          onClick={() => setOpen(!isOpen)}
        >
          Details
        </button>
        <ActionDialog
          kind="row"
          label="Retry"
          title={`Retry job ${id}`}
          submitLabel="Retry job"
          change={() => ({ path: pathOf('queues', queue, 'redrive'), method: 'POST', body, command })}
        >
          <p>The job returns to the queue with its attempts reset, and a worker runs it again.</p>
        </ActionDialog>
      </div>
      {isOpen && <JobRecord topic={topic} job={job} />}
    </li>
  );
}

/** Shows the job's record in the dead-letter topic, with its decoded value and its headers. */
function JobRecord({ topic, job: { partition, offset } }: { topic: string; job: DeadJobView }): JSX.Element {
  const path = `${pathOf('topics', topic, 'records')}?partition=${partition}&offset=${offset}&limit=1`;
  const page = useResource<RecordPage>(path, { everyMs: false });
  return (
    <Loaded resource={page}>
      {({ records: [record] }) =>
        record?.offset === offset ? (
          <RecordDetail topic={topic} record={record} />
        ) : (
          <p class="quiet">The record is unavailable.</p>
        )
      }
    </Loaded>
  );
}
