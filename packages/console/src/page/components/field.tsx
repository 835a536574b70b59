/**
 * Form fields whose text is understood or rejected, with the error at the field. They are plain text inputs, because a
 * browser's number input drops the letters of `10MB`, and its date input reports an unreadable date as empty.
 */
import { createContext, type ComponentChildren, type JSX, type RefObject } from 'preact';
import { useContext, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Parser } from '../data/parsers.ts';

export interface Fields {
  /** Returns the text of a field, or an empty string. */
  (name: string): string;
  /** Returns undefined if the field is empty or invalid. An invalid field shows its error and blocks the form. */
  readonly parse: <T>(name: string, parser: Parser<T>) => T | undefined;
}

interface Note {
  readonly text: string;
  readonly isError: boolean;
}

const Notes = createContext<ReadonlyMap<string, Note>>(new Map());

export interface FormState<T> {
  /** Undefined while a field is invalid or missing. */
  readonly value: T | undefined;
  readonly field: Fields;
  readonly notes: ReadonlyMap<string, Note>;
  readonly element: RefObject<HTMLFormElement | null>;
  readonly onInput: () => void;
}

/** `read` must parse all fields before it returns undefined, so that each can show its error. */
export function useForm<T>(read: (field: Fields) => T | undefined): FormState<T> {
  const [values, setValues] = useState(() => new FormData());
  const element = useRef<HTMLFormElement>(null);
  // Read the form after every render, because one field can add or remove others.
  const onInput = (): void => {
    const next = new FormData(element.current ?? undefined);
    if (JSON.stringify([...next]) !== JSON.stringify([...values])) setValues(next);
  };
  useLayoutEffect(onInput);
  const notes = new Map<string, Note>();
  const textOf = (name: string): string => {
    const text = values.get(name);
    return typeof text === 'string' ? text : '';
  };
  const parse: Fields['parse'] = (name, parser) => {
    if (textOf(name) === '') return undefined;
    try {
      const parsed = parser.parse(textOf(name));
      if (parser.format !== undefined) notes.set(name, { text: parser.format(parsed), isError: false });
      return parsed;
    } catch (error) {
      notes.set(name, { text: `${(error as Error).message}.`, isError: true });
      return undefined;
    }
  };
  const field = Object.assign(textOf, { parse });
  const value = read(field);
  const isValid = ![...notes.values()].some(({ isError }) => isError);
  return { value: isValid ? value : undefined, field, notes, element, onInput };
}

interface FormProps<T> {
  readonly state: FormState<T>;
  readonly class: 'panel' | 'stack';
  readonly onSubmit: (value: T) => void;
  readonly children: ComponentChildren;
}

/** Ctrl+Enter or Cmd+Enter also submits the form, because Enter alone inserts a line break in a text area. */
export function Form<T>({
  state: { value, notes, element, onInput },
  onSubmit,
  children,
  ...style
}: FormProps<T>): JSX.Element {
  const submit = (event: Event): void => {
    event.preventDefault();
    if (value !== undefined) onSubmit(value);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    const isOwn = element.current?.contains(event.target as Node) === true;
    if (isOwn && event.key === 'Enter' && (event.ctrlKey || event.metaKey)) submit(event);
  };
  return (
    <form {...style} ref={element} onInput={onInput} onSubmit={submit} onKeyDown={onKeyDown}>
      <Notes.Provider value={notes}>{children}</Notes.Provider>
    </form>
  );
}

interface FieldProps {
  readonly label: string;
  readonly name: string;
  readonly defaultValue?: string | number | undefined;
  readonly placeholder?: string;
  /** `grow` takes the free space of a row, `short` suits a number, and `whole` spans all columns. */
  readonly width?: 'grow' | 'short' | 'whole';
  /** Makes the field a text area. */
  readonly rows?: number;
  /** The ID of a `datalist`. */
  readonly list?: string;
  readonly autofocus?: boolean;
}

export function Field({ label, width, rows, list, defaultValue, ...props }: FieldProps): JSX.Element {
  const note = useContext(Notes).get(props.name);
  const noteId = useId();
  const control = {
    ...props,
    class: 'mono',
    defaultValue: defaultValue?.toString(),
    autocomplete: 'off',
    spellcheck: false,
    'aria-invalid': note?.isError,
    'aria-describedby': note && noteId,
  };
  return (
    <div class={`noted ${width ?? ''}`}>
      <label class="field">
        {label}
        {rows === undefined ? <input {...control} list={list} /> : <textarea {...control} rows={rows} />}
      </label>
      {note !== undefined && (
        <small id={noteId} class={note.isError ? 'invalid' : 'quiet'}>
          {note.text}
        </small>
      )}
    </div>
  );
}
