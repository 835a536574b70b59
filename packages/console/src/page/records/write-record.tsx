/** The form for producing records. It stays open and shows the partition and offset of the last record. */
import type { TopicView } from '@tidelog/operations/views';
import type { JSX, TargetedKeyboardEvent } from 'preact';
import { useRef, useState } from 'preact/hooks';
import type { NewRecord, WrittenRecord } from '../../api/records.ts';
import type { ExampleRecord, SubjectPage } from '../../api/schemas.ts';
import { ProblemNote } from '../components/problem-note.tsx';
import { State } from '../components/state.tsx';
import { fetchJson, pathOf } from '../data/api-client.ts';
import { textOfField } from '../data/text-of-field.ts';
import { useAction } from '../data/use-action.ts';
import { useResource } from '../data/use-resource.ts';

export function WriteRecord({ topic, onWritten }: { topic: TopicView; onWritten: () => void }): JSX.Element {
  const value = useRef<HTMLTextAreaElement>(null);
  const [isTombstone, setTombstone] = useState(false);
  const write = useAction(
    (record: NewRecord) =>
      fetchJson<WrittenRecord>(pathOf('topics', topic.name, 'records'), { method: 'POST', body: record }),
    () => {
      value.current?.select();
      onWritten();
    },
  );
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    write.run(recordIn(event.currentTarget as HTMLFormElement, { isTombstone }));
  };
  const { outcome, problem } = write;
  return (
    <form class="panel" onSubmit={submit} onKeyDown={submitByKey}>
      <div class="fields">
        <label class="field grow">
          Key
          <input name="key" class="mono" placeholder="null" autocomplete="off" spellcheck={false} />
        </label>
        <label class="field grow">
          Headers
          <input name="headers" class="mono" placeholder="name=value, name=value" autocomplete="off" />
        </label>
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
      <FromSchema topic={topic.name} />
      <div class="fields">
        <button class="primary" disabled={write.isRunning}>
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
    </form>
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

function recordIn(form: HTMLFormElement, { isTombstone }: { isTombstone: boolean }): NewRecord {
  const key = textOfField(form, 'key');
  const partition = textOfField(form, 'partition');
  return {
    key: key === '' ? null : key,
    value: isTombstone ? null : textOfField(form, 'value'),
    keyMessage: textOfField(form, 'keyMessage'),
    valueMessage: textOfField(form, 'valueMessage'),
    ignoreSchemas: new FormData(form).has('ignoreSchemas'),
    headers: headersIn(textOfField(form, 'headers')),
    ...(partition !== '' && { partition: Number(partition) }),
  };
}

/** Submits the form on Ctrl+Enter or Cmd+Enter. Enter alone inserts a line break in the value. */
function submitByKey({ key, ctrlKey, metaKey, currentTarget }: TargetedKeyboardEvent<HTMLFormElement>): void {
  if (key === 'Enter' && (ctrlKey || metaKey)) currentTarget.requestSubmit();
}

function headersIn(text: string): Record<string, string> {
  const pairs = text.split(',').filter((pair) => pair.trim() !== '');
  return Object.fromEntries(
    pairs.map((pair) => {
      const [name = '', ...value] = pair.split('=');
      return [name.trim(), value.join('=').trim()];
    }),
  );
}
