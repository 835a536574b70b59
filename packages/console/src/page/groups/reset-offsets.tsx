/** Moves a group: first what would be, beside what is, and then the button that does it. */
import type { GroupView, OffsetChange, OffsetReset } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { countOf, countText } from '../../core/format.ts';
import { shellWord } from '../../core/shell-word.ts';
import { ask, pathOf } from '../data/ask.ts';
import { useAction } from '../data/use-action.ts';
import { Command } from '../pieces/command.tsx';
import { ProblemNote } from '../pieces/problem-note.tsx';
import { State } from '../pieces/state.tsx';

type Way = OffsetReset['to'];

const ways: Readonly<
  Record<Way, { title: string; field?: 'number' | 'datetime-local'; option: (at: string) => string }>
> = {
  earliest: { title: 'to the oldest record', option: () => '--to-earliest' },
  latest: { title: 'to the end', option: () => '--to-latest' },
  time: { title: 'to a time', field: 'datetime-local', option: (at) => `--to-datetime ${new Date(at).toISOString()}` },
  offset: { title: 'to an offset', field: 'number', option: (at) => `--to-offset ${at}` },
  shift: { title: 'by so many records', field: 'number', option: (at) => `--shift-by ${at}` },
};

export function ResetOffsets({ group }: { group: GroupView }): JSX.Element {
  const { groupId, members } = group;
  const [place, setPlace] = useState<Place>({ to: 'earliest', at: '', topic: '' });
  const { to, at, topic } = place;
  const move = useAction(async (dryRun: boolean) => {
    const path = pathOf('groups', groupId, 'offsets');
    return { dryRun, moved: await ask<OffsetChange[]>(path, { method: 'POST', body: resetOf(place, dryRun) }) };
  });
  const isReady = ways[to].field === undefined || at !== '';
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    move.run(true);
  };
  const change = (part: Partial<Place>): void => {
    setPlace({ ...place, ...part });
    move.reset();
  };
  const whose = topic === '' ? '--all-topics' : `--topic ${topic}`;
  return (
    <form class="panel" onSubmit={submit}>
      <div class="fields">
        <PlaceFields group={group} place={place} onChange={change} />
        <button class={move.outcome === undefined ? 'primary' : ''} disabled={!isReady || move.isRunning}>
          Show what would be
        </button>
      </div>
      {members.length > 0 && (
        <p class="quiet">Only while nobody reads: stop the {countOf(members.length, 'member')} first.</p>
      )}
      {move.outcome !== undefined && (
        <Moved {...move.outcome} onMove={() => move.run(false)} isBlocked={members.length > 0} />
      )}
      {move.problem !== undefined && <ProblemNote problem={move.problem} />}
      {isReady && <Command text={`groups reset-offsets ${shellWord(groupId)} ${whose} ${ways[to].option(at)}`} />}
    </form>
  );
}

interface Place {
  readonly to: Way;
  /** As it was typed. */
  readonly at: string;
  /** Empty: all that the group reads. */
  readonly topic: string;
}

function resetOf({ to, at, topic }: Place, dryRun: boolean): OffsetReset {
  const where = to === 'time' ? { time: new Date(at).getTime() } : { [to]: Number(at) };
  return { to, dryRun, ...(ways[to].field && where), ...(topic !== '' && { topics: [topic] }) };
}

interface PlaceFieldsProps {
  readonly group: GroupView;
  readonly place: Place;
  readonly onChange: (part: Partial<Place>) => void;
}

function PlaceFields({ group, place: { to, at, topic }, onChange }: PlaceFieldsProps): JSX.Element {
  const { field } = ways[to];
  return (
    <>
      <label class="field">
        Topic
        <select value={topic} onChange={({ currentTarget: { value } }) => onChange({ topic: value })}>
          <option value="">all that it reads</option>
          {group.topics.map(({ name }) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      <label class="field">
        Move
        <select value={to} onChange={({ currentTarget: { value } }) => onChange({ to: value as Way, at: '' })}>
          {Object.entries(ways).map(([way, { title }]) => (
            <option key={way} value={way}>
              {title}
            </option>
          ))}
        </select>
      </label>
      {field !== undefined && (
        <label class="field">
          {to === 'shift' ? 'Records (back: below 0)' : to === 'time' ? 'Time' : 'Offset'}
          <input
            type={field}
            {...(to === 'time' && { step: 1 })}
            value={at}
            required
            onInput={({ currentTarget: { value } }) => onChange({ at: value })}
          />
        </label>
      )}
    </>
  );
}

interface MovedProps {
  readonly dryRun: boolean;
  readonly moved: readonly OffsetChange[];
  readonly onMove: () => void;
  readonly isBlocked: boolean;
}

function Moved({ dryRun, moved, onMove, isBlocked }: MovedProps): JSX.Element {
  const changed = moved.filter(({ before, after }) => before !== after);
  if (changed.length === 0) return <p role="status">It is there already: nothing would move.</p>;
  return (
    <>
      <table>
        <thead>
          <tr>
            <th>Partition</th>
            <th class="number">Before</th>
            <th class="number">After</th>
            <th class="number">Difference</th>
            <th class="number">To be read</th>
          </tr>
        </thead>
        <tbody>
          {changed.map(({ topic, partition, before, after, end }) => (
            <tr key={`${topic}-${partition}`}>
              <td class="name">
                {topic}-{partition}
              </td>
              <td class="number mono">{before ?? 'none'}</td>
              <td class="number mono">{after}</td>
              <td class="number">{before === null ? '' : differenceText(after - before)}</td>
              <td class="number">{countText(end - after)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {dryRun ? (
        <div class="fields">
          <button type="button" class="primary" onClick={onMove} disabled={isBlocked}>
            Move {countOf(changed.length, 'partition')}
          </button>
        </div>
      ) : (
        <p role="status">
          <State tone="good">moved</State>
        </p>
      )}
    </>
  );
}

function differenceText(difference: number): string {
  return difference > 0 ? `+${countText(difference)}` : countText(difference);
}
