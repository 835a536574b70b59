/** The form for producing records. It stays open and shows the partition and offset of the last record. */
import { countOf } from '@tidelog/base/format';
import type { TopicView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { NewRecord, WrittenRecord } from '../../api/records.ts';
import type { ExampleRecord, SubjectPage } from '../../api/schemas.ts';
import { parseHeaders, type TypedHeader } from '../../core/typed-headers.ts';
import { Field, Form, useForm, type Fields } from '../components/field.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { State } from '../components/state.tsx';
import { fetchJson, pathOf } from '../data/api-client.ts';
import { integer } from '../data/parsers.ts';
import { useAction } from '../data/use-action.ts';
import { useChange } from '../data/use-change.ts';
import { useResource } from '../data/use-resource.ts';

export function WriteRecord({ topic, onWritten }: { topic: TopicView; onWritten: () => void }): JSX.Element {
  const value = useRef<HTMLTextAreaElement>(null);
  const [isTombstone, setTombstone] = useState(false);
  const write = useChange<WrittenRecord>(() => {
    value.current?.select();
    onWritten();
  });
  const form = useForm((field) => recordIn(field, { isTombstone }));
  const submit = (body: NewRecord): void =>
    write.run({ path: pathOf('topics', topic.name, 'records'), method: 'POST', body });
  const { outcome, problem } = write;
  return (
    <Form state={form} class="panel" onSubmit={submit}>
      <div class="fields">
        <Field label="Key" name="key" width="grow" placeholder="null" />
        <MessageType label="Key message" name="keyMessage" />
        <MessageType label="Value message" name="valueMessage" />
        <label class="field">
          Partition
          <select name="partition">
            <option value="">Automatic</option>
            {topic.partitionList.map(({ partition }) => (
              <option key={partition}>{partition}</option>
            ))}
          </select>
        </label>
      </div>
      <label class="field">
        Value
        <textarea ref={value} name="value" class="mono" rows={6} disabled={isTombstone} spellcheck={false} autofocus />
      </label>
      <Field label="Headers, one per line" name="headers" rows={2} placeholder="accept=text/html, application/json" />
      <FromSchema topic={topic.name} />
      <div class="fields">
        <button class="primary" disabled={write.isRunning || form.value === undefined}>
          Produce
        </button>
        <span class="quiet wide">or Ctrl+Enter</span>
        <label class="switch">
          <input type="checkbox" checked={isTombstone} onChange={() => setTombstone(!isTombstone)} />
          Tombstone (null value)
        </label>
        <label class="switch">
          <input type="checkbox" name="ignoreSchemas" />
          Ignore schemas
        </label>
        <span role="status">
          {outcome !== undefined && (
            <State tone="good">
              Produced to partition {outcome.partition} at offset {outcome.offset}
            </State>
          )}
        </span>
      </div>
      {problem !== undefined && <ProblemNote problem={problem} />}
    </Form>
  );
}

/** Fills the form with an example of each schema that the topic has. */
function FromSchema({ topic }: { topic: string }): JSX.Element | null {
  const { data } = useResource<SubjectPage>(`/subjects?${new URLSearchParams({ topic })}`, { everyMs: false });
  const hasSubject = (part: string) => data?.subjects.some(({ subject }) => subject === `${topic}-${part}`) === true;
  const parts = ['key', 'value'].filter(hasSubject);
  const fill = useAction(async (form: HTMLFormElement | null) => {
    const set = (name: string, text: string): void => {
      const field = form?.elements.namedItem(name) as HTMLInputElement;
      field.value = text;
      field.dispatchEvent(new Event('input', { bubbles: true }));
    };
    for (const part of parts) {
      const { json, message = '' } = await fetchJson<ExampleRecord>(pathOf('subjects', `${topic}-${part}`, 'example'));
      set(part, part === 'key' ? json.replaceAll(/\n */g, '') : json);
      set(`${part}Message`, message);
    }
  });
  if (parts.length === 0) return null;
  return (
    <>
      <div class="fields">
        <button type="button" disabled={fill.isRunning} onClick={({ currentTarget }) => fill.run(currentTarget.form)}>
          Start from schema
        </button>
        <span class="quiet">Fills in the {parts.join(' and the ')} with placeholders.</span>
      </div>
      {fill.problem !== undefined && <ProblemNote problem={fill.problem} />}
    </>
  );
}

function MessageType({ label, name }: { label: string; name: keyof NewRecord }) {
  return (
    <label class="field">
      {label}
      <input name={name} class="mono" placeholder="Protobuf only" autocomplete="off" />
    </label>
  );
}

function recordIn(field: Fields, { isTombstone }: { isTombstone: boolean }): NewRecord {
  return {
    key: field('key') || null,
    value: isTombstone ? null : field('value'),
    keyMessage: field('keyMessage'),
    valueMessage: field('valueMessage'),
    ignoreSchemas: field('ignoreSchemas') !== '',
    headerList: field.parse('headers', { parse: parseHeaders, format: headersText }),
    partition: field.parse('partition', integer()),
  };
}

const headersText = (headers: readonly TypedHeader[]): string =>
  `${countOf(headers.length, 'header')}: ${headers.map(({ name }) => name).join(', ')}`;
