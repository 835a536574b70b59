import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

interface DebouncedInputProps {
  readonly label: string;
  /** Defaults to the label. */
  readonly placeholder?: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
  /** Convert between the value and the text in the field, if they differ. */
  readonly toText?: (value: string) => string;
  readonly toValue?: (text: string) => string;
  readonly isInvalid?: boolean;
}

const pauseMs = 300;

/** An input field that calls `onChange` only after the user has stopped typing, or clicks anything. */
export function DebouncedInput(props: DebouncedInputProps): JSX.Element {
  const { label, placeholder, value, onChange, toText = String, toValue = String, isInvalid } = props;
  const [typed, setTyped] = useState(toText(value));
  const isApplied = toValue(typed) === value;
  // The timer calls the latest handler, because an earlier one would restore outdated values of the other filters.
  const handler = useRef(onChange);
  handler.current = onChange;
  useLayoutEffect(() => {
    if (!isApplied) setTyped(toText(value));
  }, [value]);
  useLayoutEffect(() => {
    if (isApplied) return undefined;
    const apply = (): void => handler.current(toValue(typed));
    const timer = window.setTimeout(apply, pauseMs);
    // The view renders again before the click reaches its target, so a button acts on the text that the user sees.
    window.addEventListener('click', apply, true);
    return () => {
      window.clearTimeout(timer);
      window.removeEventListener('click', apply, true);
    };
  }, [typed, isApplied]);
  return (
    <input
      type="search"
      class="mono"
      aria-invalid={isInvalid}
      placeholder={placeholder ?? label}
      spellcheck={false}
      aria-label={label}
      value={typed}
      onInput={({ currentTarget }) => setTyped(currentTarget.value)}
    />
  );
}
