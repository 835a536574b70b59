/** The form that registers a version of a subject. It offers to register only a schema that has passed the check. */
import { shellWord } from '@tidelog/base/shell-word';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Compatibility, NewSchema, RegisteredVersion, SubjectView } from '../../api/schemas.ts';
import { schemaText } from '../../core/schema-text.ts';
import { goTo } from '../app/route.ts';
import { Command } from '../components/command.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { State } from '../components/state.tsx';
import { fetchJson, pathOf, ProblemError } from '../data/api-client.ts';
import { errorOf, exactName } from '../data/parsers.ts';
import { useAction } from '../data/use-action.ts';
import { useChange } from '../data/use-change.ts';

const formats = {
  AVRO: { title: 'Avro', file: 'schema.avsc' },
  PROTOBUF: { title: 'Protobuf', file: 'schema.proto' },
  JSON: { title: 'JSON Schema', file: 'schema.json' },
} as const;

interface Draft extends Pick<NewSchema, 'schemaType' | 'schema'> {
  readonly subject: string;
  /** As for `tidelog schemas register`, separated by spaces. */
  readonly references: string;
}

interface RegisterSchemaProps {
  readonly subject: string;
  /** The version to start from. Without it, the user can change the subject. */
  readonly base?: SubjectView | undefined;
  readonly onDone: () => void;
}

function RegisterSchema({ subject, base, onDone }: RegisterSchemaProps): JSX.Element {
  const [draft, setDraft] = useState(() => draftOf(subject, base));
  // The new version applies to the latest one that the form started with.
  const [expected] = useState(base === undefined ? { exists: false } : { latestVersion: base.versions.at(-1) });
  const check = useAction(
    async (one: Draft) =>
      await fetchJson<Compatibility>(pathOf('subjects', one.subject, 'compatibility'), {
        method: 'POST',
        body: schemaOf(one),
      }),
  );
  const register = useChange(({ version }: RegisteredVersion) => {
    onDone();
    goTo(['schemas', draft.subject], { version: String(version) });
  });
  const subjectError = errorOf(exactName, draft.subject);
  const change = (part: Partial<Draft>): void => {
    setDraft({ ...draft, ...part });
    check.reset();
    register.reset();
  };
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (subjectError === undefined) check.run(draft);
  };
  const isCompatible = check.outcome?.isCompatible === true;
  const problem = check.problem ?? register.problem;
  const { file } = formats[draft.schemaType];
  const options = wordsOf(draft.references).map((reference) => ` --reference ${shellWord(reference)}`);
  return (
    <form class="panel" onSubmit={submit}>
      <DraftFields draft={draft} isNew={base === undefined} onChange={change} subjectError={subjectError} />
      <div class="fields">
        <button class={isCompatible ? '' : 'primary'} disabled={check.isRunning || subjectError !== undefined}>
          Check compatibility
        </button>
        <button
          type="button"
          class="primary"
          disabled={!isCompatible || register.isRunning}
          onClick={() =>
            register.run({
              path: pathOf('subjects', draft.subject, 'versions'),
              method: 'POST',
              body: schemaOf(draft),
              expected,
            })
          }
        >
          Register
        </button>
        <span role="status">{isCompatible && <State tone="good">Compatible</State>}</span>
      </div>
      {check.outcome?.isCompatible === false && (
        <div class="note bad" role="alert">
          <p>The schema is incompatible with subject {draft.subject}:</p>
          {check.outcome.messages.map((message) => (
            <p key={message} class="mono">
              {message}
            </p>
          ))}
        </div>
      )}
      {problem !== undefined && <ProblemNote problem={problem} />}
      <Command text={`tidelog schemas register ${shellWord(draft.subject || 'SUBJECT')} ${file}${options.join('')}`} />
    </form>
  );
}

function DraftFields({
  draft,
  isNew,
  onChange,
  subjectError,
}: {
  draft: Draft;
  isNew: boolean;
  subjectError: string | undefined;
  onChange: (part: Partial<Draft>) => void;
}) {
  const bind = (name: keyof Draft) => ({
    value: draft[name],
    onInput: ({ currentTarget }: { currentTarget: { value: string } }) => onChange({ [name]: currentTarget.value }),
  });
  const text = { class: 'mono', autocomplete: 'off', spellcheck: false } as const;
  return (
    <>
      <div class="fields">
        {isNew && (
          <div class="noted grow">
            <label class="field">
              Subject
              <input
                {...text}
                {...bind('subject')}
                placeholder="orders-value"
                aria-invalid={subjectError !== undefined}
                required
              />
            </label>
            {subjectError !== undefined && <small class="invalid">{subjectError}.</small>}
          </div>
        )}
        <label class="field">
          Format
          <select {...bind('schemaType')}>
            {Object.entries(formats).map(([value, { title }]) => (
              <option key={value} value={value}>
                {title}
              </option>
            ))}
          </select>
        </label>
        <label class="field grow">
          References
          <input {...text} {...bind('references')} placeholder="name=subject:version" />
        </label>
      </div>
      <label class="field">
        Schema
        <textarea {...text} {...bind('schema')} rows={14} required />
      </label>
    </>
  );
}

function draftOf(subject: string, base: SubjectView | undefined): Draft {
  if (base === undefined) return { subject, schemaType: 'AVRO', schema: '', references: '' };
  const references = base.references.map((one) => `${one.name}=${one.subject}:${one.version}`).join(' ');
  return { subject, schemaType: base.schemaType as Draft['schemaType'], schema: schemaText(base), references };
}

const wordsOf = (text: string): string[] => text.match(/\S+/g) ?? [];

function schemaOf({ schemaType, schema, references: text }: Draft): NewSchema {
  const references = wordsOf(text).map((word) => {
    const [, name = '', subject = '', version] = /^(.+?)=(.+):(\d+)$/.exec(word) ?? [];
    if (version !== undefined) return { name, subject, version: Number(version) };
    const detail = `Invalid reference "${word}": expected name=subject:version, for example money.proto=money:1`;
    throw new ProblemError({ title: 'INVALID_REFERENCE', status: 400, detail });
  });
  return { schemaType, schema, references };
}

/** Returns the button that toggles the form, and the form while it is open. */
export function useRegistration(label: string, props: Omit<RegisterSchemaProps, 'onDone'>) {
  const [isOpen, setOpen] = useState(false);
  const button = (
    <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
      {isOpen ? 'Close' : label}
    </button>
  );
  return { button, form: isOpen && <RegisterSchema {...props} onDone={() => setOpen(false)} /> };
}
