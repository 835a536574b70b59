import type { ComponentChildren, JSX } from 'preact';
import { Command } from './command.tsx';

interface EmptyProps {
  readonly title: string;
  /** A CLI command that creates the first entry. */
  readonly command?: string;
  readonly children?: ComponentChildren;
}

/** The empty state of a list, with a hint on how to create the first entry. */
export function Empty({ title, command, children }: EmptyProps): JSX.Element {
  return (
    <div class="empty">
      <p>{title}</p>
      {children}
      {command !== undefined && <Command text={command} />}
    </div>
  );
}
