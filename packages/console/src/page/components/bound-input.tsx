/** The start or the end of a range in a view's URL. A time is stored as an instant, so a link works in every zone. */
import { timeText } from '@tidelog/base/format';
import type { JSX } from 'preact';
import { boundParsers, errorOf } from '../data/parsers.ts';
import { DebouncedInput } from './debounced-input.tsx';

interface BoundInputProps {
  readonly kind: keyof typeof boundParsers;
  readonly label: string;
  /** Invalid text is stored as it is, so that the view shows the error instead of another range. */
  readonly value: string;
  readonly onChange: (value: string) => void;
}

export function BoundInput({ kind, ...props }: BoundInputProps): JSX.Element {
  const parser = boundParsers[kind];
  const converter =
    (format: (value: number) => string) =>
    (text: string): string =>
      text === '' || errorOf(parser, text) !== undefined ? text : format(parser.parse(text));
  const toValue = converter(kind === 'time' ? (ms) => new Date(ms).toISOString() : String);
  const error = errorOf(parser, props.value);
  return (
    <div class={`noted ${kind}`}>
      <DebouncedInput
        {...props}
        placeholder={kind === 'time' ? `${props.label}: 2026-12-24 18:00` : props.label}
        toText={converter(parser.format ?? String)}
        toValue={toValue}
        isInvalid={error !== undefined}
      />
      {error !== undefined && <small class="invalid">{error}.</small>}
      {error === undefined && kind === 'time' && props.value !== '' && (
        <small class="quiet">{timeText(parser.parse(props.value))}</small>
      )}
    </div>
  );
}
