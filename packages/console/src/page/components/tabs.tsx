import { countText } from '@tidelog/base/format';
import type { JSX } from 'preact';
import { linkTo, type QueryChange } from '../app/route.ts';

interface TabsProps {
  readonly label: string;
  /** The path of the first tab. The other tabs append their key to it. */
  readonly base: readonly string[];
  /** The title of each tab by key. */
  readonly tabs: Readonly<Record<string, string>>;
  readonly current: string;
  /** The number to show beside a tab's title, by key. */
  readonly counts?: Readonly<Record<string, number>>;
  /** The URL parameters that all tabs share. */
  readonly query?: QueryChange;
}

export function Tabs({ label, base, tabs, current, counts = {}, query }: TabsProps): JSX.Element {
  return (
    <nav class="tabs" aria-label={label}>
      {Object.entries(tabs).map(([key, title], index) => (
        <a
          key={key}
          href={linkTo(index === 0 ? base : [...base, key], query)}
          aria-current={key === current ? 'page' : undefined}
        >
          {title}
          {counts[key] !== undefined && <span class="count"> {countText(counts[key])}</span>}
        </a>
      ))}
    </nav>
  );
}
