/** The queues page: the job queues with their counts, and the share groups that do not belong to a queue. */
import type { GroupSummary, QueueSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { figureText, oldestDueText, queueState, verdictOnQueues } from '../../core/queue-text.ts';
import { linkTo, type Route } from '../app/route.ts';
import { CommandFooter } from '../components/command.tsx';
import { Empty } from '../components/empty.tsx';
import { Loaded } from '../components/loaded.tsx';
import { State } from '../components/state.tsx';
import { useResource } from '../data/use-resource.ts';
import { GroupTable } from '../groups/group-table.tsx';
import { Findings } from '../health/findings.tsx';
import { useFindings } from '../health/use-findings.ts';
import { figures, Queue } from './queue.tsx';

export function Queues({ route }: { route: Route }): JSX.Element {
  const [, name] = route.parts;
  return name === undefined ? <QueueList /> : <Queue name={name} route={route} />;
}

function QueueList(): JSX.Element {
  const queues = useResource<QueueSummary[]>('/queues');
  const findings = useFindings()?.filter(({ cause }) => cause === 'dead-letters-failing');
  return (
    <>
      <header class="bar">
        <h1>Queues</h1>
      </header>
      <Findings findings={findings} />
      <Loaded resource={queues}>
        {(data) => (
          <>
            {data.length > 0 && <QueueTable queues={data} />}
            {data.length === 0 && (
              <Empty title="No job queues yet. A queue appears when an application first uses kafka.queue()." />
            )}
            <ShareGroups queues={data} />
          </>
        )}
      </Loaded>
      <CommandFooter text="tidelog queues list" />
    </>
  );
}

function QueueTable({ queues }: { queues: readonly QueueSummary[] }): JSX.Element {
  const verdict = verdictOnQueues(queues);
  return (
    <>
      <p class="summary before">
        <State tone={verdict.tone}>{verdict.text}</State>
      </p>
      <table class="stacked">
        <thead>
          <tr>
            <th>Queue</th>
            <th>State</th>
            {figures.map(([key, title]) => (
              <th key={key} class="number">
                {title}
              </th>
            ))}
            <th class="number">Oldest due</th>
          </tr>
        </thead>
        <tbody>
          {queues.map((queue) => {
            const { tone, label } = queueState(queue);
            return (
              <tr key={queue.name}>
                <td class="name">
                  <a href={linkTo(['queues', queue.name])}>{queue.name}</a>
                </td>
                <td data-label="State">
                  <State tone={tone}>{label}</State>
                </td>
                {figures.map(([key, title]) => (
                  <td key={key} class={queue.status === undefined ? 'number quiet' : 'number'} data-label={title}>
                    {figureText(queue.status?.[key])}
                  </td>
                ))}
                <td class="number" data-label="Oldest due">
                  {oldestDueText(queue.status)}
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </>
  );
}

function ShareGroups({ queues }: { queues: readonly QueueSummary[] }): JSX.Element {
  const groups = useResource<GroupSummary[]>('/groups');
  const ofQueues = new Set(queues.map(({ name }) => name));
  return (
    <section class="part">
      <h2>{queues.length === 0 ? 'Share groups' : 'Other share groups'}</h2>
      <Loaded resource={groups}>
        {(all) => {
          const others = all.filter(({ type, groupId }) => type === 'share' && !ofQueues.has(groupId));
          if (others.length > 0) return <GroupTable groups={others} title="Share group" />;
          return (
            <Empty
              title="None is listed. A share group appears when its first consumer joins, for example:"
              command="tidelog consume hello --share-group first"
            />
          );
        }}
      </Loaded>
    </section>
  );
}
