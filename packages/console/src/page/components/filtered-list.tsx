import { countText } from '@tidelog/base/format';
import type { JSX } from 'preact';
import { replaceQuery, type Route } from '../app/route.ts';
import { DebouncedInput } from './debounced-input.tsx';
import { Empty } from './empty.tsx';

interface FilteredListProps<T> {
  readonly route: Route;
  readonly label: string;
  readonly items: readonly T[];
  readonly textOf: (item: T) => string;
  readonly children: (shown: readonly T[]) => JSX.Element;
}

const maxShown = 200;

/** Renders the first items that match a search field, whose text is stored in the URL. */
export function FilteredList<T>({ route, label, items, textOf, children }: FilteredListProps<T>): JSX.Element {
  const text = route.query.get('text') ?? '';
  const matches = items.filter((item) => textOf(item).toLowerCase().includes(text.toLowerCase()));
  return (
    <>
      <div class="tools">
        <DebouncedInput label={label} value={text} onChange={(value) => replaceQuery(route, { text: value })} />
      </div>
      {matches.length === 0 ? <Empty title="No matches." /> : children(matches.slice(0, maxShown))}
      {matches.length > maxShown && (
        <p class="quiet after">{countText(matches.length - maxShown)} more not shown: use the filter.</p>
      )}
    </>
  );
}
