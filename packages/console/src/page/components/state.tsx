import type { ComponentChildren, JSX } from 'preact';

export type Tone = 'good' | 'warn' | 'bad' | 'quiet';

/** A status indicator. Its text and shape convey the state, so that it does not depend on color. */
export function State({ tone, children }: { tone: Tone; children: ComponentChildren }): JSX.Element {
  return <span class={`state ${tone}`}>{children}</span>;
}
