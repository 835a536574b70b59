import { shellArgument } from '@tidelog/base/shell-word';
import type { NewTopic, TopicView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { goTo } from '../app/route.ts';
import { Command } from '../components/command.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { fetchJson } from '../data/api-client.ts';
import { useAction } from '../data/use-action.ts';

const nameRule = 'Letters, digits, dots, hyphens and underscores, 249 characters at most';

const cleanups = {
  '': 'Delete by age and size',
  compact: 'Compact (keep the latest value per key)',
  never: 'Retain forever',
} as const;

export function NewTopicForm(): JSX.Element {
  const [name, setName] = useState('');
  const [partitions, setPartitions] = useState('');
  const [replicas, setReplicas] = useState('');
  const [cleanup, setCleanup] = useState<keyof typeof cleanups>('');
  const create = useAction(
    (topic: NewTopic) => fetchJson<TopicView>('/topics', { method: 'POST', body: topic }),
    (topic) => goTo(['topics', topic.name]),
  );
  const configs: Readonly<Record<string, string>> = configsOf(cleanup);
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    const numberOf = (text: string): number | undefined => (text === '' ? undefined : Number(text));
    const counts = { partitions: numberOf(partitions), replicationFactor: numberOf(replicas) };
    create.run({ name: name.trim(), ...counts, configs });
  };
  const options = [
    partitions && ` --partitions ${partitions}`,
    replicas && ` --replication-factor ${replicas}`,
    ...Object.entries(configs).map(([key, value]) => ` --config ${key}=${value}`),
  ];
  return (
    <form class="panel" onSubmit={submit}>
      <div class="fields">
        <label class="field grow">
          Name
          <input
            class="mono"
            value={name}
            onInput={({ currentTarget }) => setName(currentTarget.value)}
            required
            maxLength={249}
            pattern="[A-Za-z0-9._\-]+"
            title={nameRule}
            autocomplete="off"
            spellcheck={false}
            autofocus
          />
        </label>
        <CountField title="Partitions" value={partitions} onChange={setPartitions} />
        <CountField title="Replication factor" value={replicas} onChange={setReplicas} />
        <label class="field">
          Cleanup policy
          <select
            value={cleanup}
            onChange={({ currentTarget }) => setCleanup(currentTarget.value as keyof typeof cleanups)}
          >
            {Object.entries(cleanups).map(([value, title]) => (
              <option key={value} value={value}>
                {title}
              </option>
            ))}
          </select>
        </label>
        <button class="primary" disabled={create.isRunning}>
          Create
        </button>
      </div>
      {create.problem !== undefined && <ProblemNote problem={create.problem} />}
      <Command text={`tidelog topics create ${shellArgument(name.trim() || 'NAME', '--topic')}${options.join('')}`} />
    </form>
  );
}

function configsOf(cleanup: string): Readonly<Record<string, string>> {
  if (cleanup === 'compact') return { 'cleanup.policy': 'compact' };
  return cleanup === 'never' ? { 'retention.ms': '-1' } : {};
}

interface CountFieldProps {
  readonly title: string;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

function CountField({ title, value, onChange }: CountFieldProps): JSX.Element {
  return (
    <label class="field">
      {title}
      <input
        type="number"
        min={1}
        placeholder="default"
        value={value}
        onInput={({ currentTarget }) => onChange(currentTarget.value)}
      />
    </label>
  );
}
