import type { ComponentChildren, JSX } from 'preact';

export type Tone = 'good' | 'warn' | 'bad' | 'quiet';

/** A state is a word with a shape; its color only helps. */
export function State({ tone, children }: { tone: Tone; children: ComponentChildren }): JSX.Element {
  return <span class={`state ${tone}`}>{children}</span>;
}
