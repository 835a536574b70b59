/** The page of one job queue: its counts, its dead jobs and its workers. */
import type { GroupView, QueueSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { figureText, queueState } from '../../core/queue-text.ts';
import { shellWord } from '../../core/shell-word.ts';
import { linkTo } from '../app/route.ts';
import { Command } from '../components/command.tsx';
import { Loaded } from '../components/loaded.tsx';
import { State } from '../components/state.tsx';
import { pathOf } from '../data/api-client.ts';
import { useResource } from '../data/use-resource.ts';
import { Members } from '../groups/group.tsx';
import { Findings } from '../health/findings.tsx';
import { useFindings } from '../health/use-findings.ts';
import { DeadJobs } from './dead-jobs.tsx';

export const figures = [
  ['pending', 'Pending'],
  ['running', 'Running'],
  ['delayed', 'Delayed'],
  ['dead', 'Dead'],
  ['workers', 'Workers'],
] as const;

export function Queue({ name }: { name: string }): JSX.Element {
  const queue = useResource<QueueSummary>(pathOf('queues', name), { everyMs: 3000 });
  // The summary below already reports a lack of workers.
  const findings = useFindings()?.filter(({ group, cause }) => group === name && cause !== 'queue-without-workers');
  return (
    <>
      <header class="bar">
        <h1>
          <a href={linkTo(['queues'])}>Queues</a> <span class="mono">{name}</span>
        </h1>
      </header>
      <Findings findings={findings} />
      <Loaded resource={queue}>
        {(data) => (
          <>
            <Figures queue={data} />
            <DeadJobs queue={name} count={data.dead} />
            {data.workers !== undefined && data.workers > 0 && <Workers name={name} />}
            <footer>
              <Command text={`queues list ${shellWord(name)}`} />
              <a href={linkTo(['topics', name])}>Show the topic</a>
            </footer>
          </>
        )}
      </Loaded>
    </>
  );
}

function Figures({ queue }: { queue: QueueSummary }): JSX.Element {
  const { tone, text } = queueState(queue);
  return (
    <>
      <p class="summary before">
        <State tone={tone}>{text}</State>
      </p>
      <dl class="figures">
        {figures.map(([key, title]) => (
          <div key={key}>
            <dt>{title}</dt>
            <dd class={queue[key] === undefined ? 'quiet' : ''}>{figureText(queue[key])}</dd>
          </div>
        ))}
      </dl>
      {queue.running === undefined && queue.pending !== undefined && (
        <p class="quiet after">The pending jobs include the running ones, because a broker did not report them.</p>
      )}
    </>
  );
}

function Workers({ name }: { name: string }): JSX.Element {
  const group = useResource<GroupView>(pathOf('groups', name));
  return <Loaded resource={group}>{(data) => <Members group={data} noun="worker" />}</Loaded>;
}
