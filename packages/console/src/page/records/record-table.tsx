/** A table of records whose rows expand inline. The arrow keys move between rows. */
import { clockText } from '@tidelog/base/format';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { RecordView } from '../../api/records.ts';
import { lineOf } from '../../core/payload-text.ts';
import { RecordDetail } from './record-detail.tsx';
import { letterOf } from './replay.tsx';

export const keyOf = ({ partition, offset }: RecordView): string => `${partition}@${offset}`;

interface RecordTableProps {
  readonly topic: string;
  readonly records: readonly RecordView[];
  /** True while the records of another query are loading. */
  readonly isStale: boolean;
}

export function RecordTable({ topic, records, isStale }: RecordTableProps): JSX.Element {
  const [open, setOpen] = useState<string | undefined>();
  const today = new Date().toDateString();
  const hasDates = records.some(({ timestamp }) => new Date(timestamp).toDateString() !== today);
  return (
    <table class={hasDates ? 'records dated' : 'records'} aria-busy={isStale} onKeyDown={walk}>
      <thead>
        <tr>
          <th>Timestamp</th>
          <th class="number wide">Partition</th>
          <th class="number">Offset</th>
          <th>Key</th>
          <th class="value">Value</th>
        </tr>
      </thead>
      <tbody>
        {records.map((record) => {
          const key = keyOf(record);
          const toggle = (): void => setOpen(open === key ? undefined : key);
          return <RecordRow key={key} topic={topic} record={record} isOpen={open === key} toggle={toggle} />;
        })}
      </tbody>
    </table>
  );
}

interface RecordRowProps {
  readonly topic: string;
  readonly record: RecordView;
  readonly isOpen: boolean;
  readonly toggle: () => void;
}

function RecordRow({ topic, record, isOpen, toggle }: RecordRowProps): JSX.Element {
  const { partition, offset, timestamp, key, value } = record;
  const time = new Date(timestamp);
  const error = letterOf(record)?.error;
  return (
    <>
      <tr class={isOpen ? 'open' : ''} onClick={toggle}>
        <td class="mono time" title={time.toJSON()}>
          {Number.isNaN(time.getTime()) ? timestamp : clockText(time, new Date())}
        </td>
        <td class="number wide">{partition}</td>
        <td class="number mono">
          <button type="button" class="plain" aria-expanded={isOpen} aria-label={`Record ${partition}@${offset}`}>
            {offset}
          </button>
        </td>
        <td class="mono key">{key === null ? <i>null</i> : <span>{lineOf(key)}</span>}</td>
        <td class="mono value">
          {error !== undefined && (
            <span class="error" title={error}>
              {error}
            </span>
          )}
          {value === null ? <i>tombstone</i> : lineOf(value)}
        </td>
      </tr>
      {isOpen && (
        <tr class="detail">
          <td colSpan={5}>
            <RecordDetail topic={topic} record={record} />
          </td>
        </tr>
      )}
    </>
  );
}

/** Moves the focus to the previous or next row on the up and down arrow keys. */
function walk(event: KeyboardEvent): void {
  const step = arrowSteps[event.key] ?? 0;
  if (step === 0 || !(event.target instanceof HTMLButtonElement) || !event.target.matches('.plain')) return;
  const buttons = [...(event.currentTarget as HTMLElement).querySelectorAll<HTMLButtonElement>('button.plain')];
  buttons[buttons.indexOf(event.target) + step]?.focus();
  event.preventDefault();
}

const arrowSteps: Readonly<Record<string, number>> = { ArrowDown: 1, ArrowUp: -1 };
