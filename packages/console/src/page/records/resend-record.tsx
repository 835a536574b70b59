/** The dialog that produces an exact copy of a record to the same or another topic. */
import type { TopicSummary } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useContext, useState } from 'preact/hooks';
import type { Resend, WrittenRecord } from '../../api/records.ts';
import { linkTo } from '../app/route.ts';
import { Field, Form, useForm } from '../components/field.tsx';
import { ModalButton } from '../components/modal-button.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { State } from '../components/state.tsx';
import { pathOf } from '../data/api-client.ts';
import { ChangeScope } from '../data/change-scope.ts';
import { exactName, integer } from '../data/parsers.ts';
import { useChange, type ChangeRequest } from '../data/use-change.ts';
import { useResource } from '../data/use-resource.ts';

export function ResendRecord({ source }: Pick<Resend, 'source'>): JSX.Element {
  return (
    <ModalButton class="small" label="Resend" title={`Resend record ${source.partition}@${source.offset}`}>
      {(close) => <ResendForm source={source} close={close} />}
    </ModalButton>
  );
}

interface Resending extends ChangeRequest {
  readonly topic: string;
}

function ResendForm({ source, close }: Pick<Resend, 'source'> & { close: () => void }): JSX.Element {
  const { data: topics = [] } = useResource<TopicSummary[]>('/topics', { everyMs: false });
  const sourceId = useContext(ChangeScope)?.topicId;
  const [outcome, setOutcome] = useState<Resend['source']>();
  const { run, problem, isRunning } = useChange((written: WrittenRecord, { topic }: Resending) =>
    setOutcome({ topic, ...written }),
  );
  const form = useForm((field): Resending | undefined => {
    const topic = field.parse('topic', exactName);
    const body: Resend = { source, partition: field.parse('partition', integer()) };
    if (topic === undefined) return undefined;
    return { topic, path: pathOf('topics', topic, 'resend'), method: 'POST', body, expected: { sourceId } };
  });
  return (
    <Form state={form} class="stack" onSubmit={run}>
      <p>
        The copy has the same key, value and headers, and a new timestamp. By default, a copy in the same topic goes to
        the same partition.
      </p>
      <div class="fields">
        <Field label="Topic" name="topic" width="grow" list="resend-topics" defaultValue={source.topic} />
        <datalist id="resend-topics">
          {topics.slice(0, 1000).map(({ name, isInternal }) => isInternal || <option key={name} value={name} />)}
        </datalist>
        <Field label="Partition" name="partition" width="short" placeholder="Default" />
      </div>
      {problem !== undefined && <ProblemNote problem={problem} />}
      <div class="fields">
        <button class="primary" disabled={isRunning || form.value === undefined}>
          Resend
        </button>
        <button type="button" onClick={close} disabled={isRunning}>
          Close
        </button>
        <span role="status">
          {outcome !== undefined && problem === undefined && (
            <State tone="good">
              Produced as{' '}
              <a href={linkToRecord(outcome)} onClick={close}>
                record {outcome.partition}@{outcome.offset}
              </a>
            </State>
          )}
        </span>
      </div>
    </Form>
  );
}

export function linkToRecord({ topic, partition, offset }: Resend['source']): string {
  return linkTo(['topics', topic], { from: 'offset', at: String(offset), partition: String(partition) });
}
