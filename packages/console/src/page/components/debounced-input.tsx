import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

interface DebouncedInputProps {
  readonly type: 'search' | 'number' | 'datetime-local';
  readonly label: string;
  /** Defaults to the label. */
  readonly placeholder?: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

const pauseMs = 300;

/** An input field that calls `onChange` only after the user has stopped typing, or clicks anything. */
export function DebouncedInput({ type, label, placeholder, value, onChange }: DebouncedInputProps): JSX.Element {
  const [typed, setTyped] = useState(value);
  // The timer calls the latest handler, because an earlier one would restore outdated values of the other filters.
  const handler = useRef(onChange);
  handler.current = onChange;
  useLayoutEffect(() => setTyped(value), [value]);
  useLayoutEffect(() => {
    if (typed === value) return undefined;
    const apply = (): void => handler.current(typed);
    const timer = window.setTimeout(apply, pauseMs);
    // The view renders again before the click reaches its target, so a button acts on the text that the user sees.
    window.addEventListener('click', apply, true);
    return () => {
      window.clearTimeout(timer);
      window.removeEventListener('click', apply, true);
    };
  }, [typed, typed === value]);
  // Pass the attributes as an untyped object, because Preact's typings reject a `type` attribute that is a union of
  // several input types.
  const kind: object = { type, ...(type === 'number' && { min: 0 }), ...(type === 'datetime-local' && { step: 1 }) };
  return (
    <input
      {...kind}
      class={type === 'search' ? 'mono' : ''}
      placeholder={placeholder ?? label}
      spellcheck={false}
      aria-label={label}
      value={typed}
      onInput={({ currentTarget }) => setTyped(currentTarget.value)}
    />
  );
}
