import type { Millis } from '@tidelog/base';
import type { JSX } from 'preact';
import type { TimelineEntry } from '../cluster/playground.ts';

/** Formats a duration as in 1:02.3. */
export function clockText(ms: Millis): string {
  const tenths = Math.round(ms / 100);
  return `${Math.floor(tenths / 600)}:${((tenths % 600) / 10).toFixed(1).padStart(4, '0')}`;
}

export function Timeline({ entries }: { entries: readonly TimelineEntry[] }): JSX.Element {
  return (
    <section class="timeline" aria-label="Timeline" tabIndex={0}>
      <h2>
        Timeline <small class="quiet">newest first</small>
      </h2>
      <ol>
        {entries.map(({ id, elapsedMs, tone, text, reason }) => (
          <li key={id}>
            <small>{clockText(elapsedMs)}</small>
            <div class={`state ${tone}`}>
              {text}
              {reason !== undefined && <small>{reason}</small>}
            </div>
          </li>
        ))}
      </ol>
    </section>
  );
}
