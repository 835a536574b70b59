/** The preview and the progress of an action on many dead letters or dead jobs. */
import { countErrors } from '@tidelog/operations/dead-letters';
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { countOf, countText } from '../../core/format.ts';
import { useBulkAction, type BulkAction, type Selection } from '../data/use-bulk-action.ts';
import { ProblemNote } from './problem-note.tsx';

export interface FailedItem {
  readonly id: string;
  readonly error: string;
  /** One line of the value. */
  readonly preview: string;
}

interface BulkFormProps<Item> {
  readonly selection: Selection<Item>;
  readonly words: {
    readonly noun: string;
    readonly verb: string;
    readonly pastTense: string;
    /** The reason why the action can skip an item, such as "already deleted". */
    readonly missing: string;
  };
  /** Undefined while the form's fields are incomplete. */
  readonly apply: ((batch: readonly Item[]) => Promise<number>) | undefined;
  readonly close: () => void;
  /** The fields and the explanation. The fields are disabled once the action has had an effect. */
  readonly children: ComponentChildren;
}

const shownErrors = 5;
const shownItems = 100;

export function BulkForm<Item extends FailedItem>({
  selection,
  words,
  apply,
  close,
  children,
}: BulkFormProps<Item>): JSX.Element {
  const [excluded, setExcluded] = useState<ReadonlySet<string>>(new Set());
  const action = useBulkAction<Item>();
  const chosen = selection.items.filter(({ id }) => !excluded.has(id));
  const hasStarted = action.isRunning || action.processed > 0;
  const isDone = hasStarted && action.processed === chosen.length;
  const problem = selection.problem ?? action.problem;
  const canRun = selection.isComplete && chosen.length > 0 && apply !== undefined && !action.isRunning;
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (canRun) action.run(chosen, apply);
  };
  const toggle = (id: string): void => {
    const next = new Set(excluded);
    if (!next.delete(id)) next.add(id);
    setExcluded(next);
  };
  const status = selection.isComplete
    ? `${countOf(chosen.length, words.noun)} selected.`
    : `Searching. ${countOf(chosen.length, words.noun)} so far.`;
  return (
    <form class="stack" onSubmit={submit}>
      <fieldset class="stack bulk" disabled={hasStarted}>
        {children}
        {selection.problem === undefined && <p role="status">{status}</p>}
        <ErrorCounts items={chosen} />
        {!hasStarted && <ItemList items={selection.items} excluded={excluded} toggle={toggle} />}
      </fieldset>
      {hasStarted && <Progress action={action} total={chosen.length} words={words} />}
      {problem !== undefined && <ProblemNote problem={problem} />}
      <div class="fields">
        {!isDone && (
          <button class="primary" disabled={!canRun}>
            {hasStarted ? 'Continue' : `${words.verb} ${countOf(chosen.length, words.noun)}`}
          </button>
        )}
        <button type="button" onClick={action.isRunning ? action.stop : close}>
          {action.isRunning ? 'Stop' : 'Close'}
        </button>
      </div>
    </form>
  );
}

function ErrorCounts({ items }: { items: readonly FailedItem[] }): JSX.Element | null {
  const counts = countErrors(items);
  if (counts.length === 0) return null;
  return (
    <ul aria-label="Errors">
      {counts.slice(0, shownErrors).map(({ error, count }) => (
        <li key={error} title={error}>
          <b>{countText(count)}</b> {error}
        </li>
      ))}
      {counts.length > shownErrors && <li class="quiet">and {countOf(counts.length - shownErrors, 'other error')}</li>}
    </ul>
  );
}

interface ItemListProps {
  readonly items: readonly FailedItem[];
  readonly excluded: ReadonlySet<string>;
  readonly toggle: (id: string) => void;
}

function ItemList({ items, excluded, toggle }: ItemListProps): JSX.Element | null {
  if (items.length === 0) return null;
  return (
    <ul class="items" aria-label="Selection">
      {items.slice(0, shownItems).map(({ id, error, preview }) => (
        <li key={id} title={error}>
          <label>
            <input type="checkbox" checked={!excluded.has(id)} onChange={() => toggle(id)} /> {id}{' '}
            <span class="mono quiet">{preview}</span>
          </label>
        </li>
      ))}
      {items.length > shownItems && <li class="quiet">and {countText(items.length - shownItems)} more</li>}
    </ul>
  );
}

interface ProgressProps extends Pick<BulkFormProps<never>, 'words'> {
  readonly action: Pick<BulkAction<never>, 'processed' | 'changed'>;
  readonly total: number;
}

function Progress({ action: { processed, changed }, total, words }: ProgressProps): JSX.Element {
  return (
    <div class="progress">
      <p role="status">
        {words.pastTense} {countText(changed)} of {countOf(total, words.noun)}.
        {changed < processed && ` Skipped ${countText(processed - changed)}: ${words.missing}.`}
      </p>
      <progress max={total} value={processed} aria-label="Progress" />
    </div>
  );
}
