import { shellArgument } from '@tidelog/base/shell-word';
import type { NewTopic, TopicView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { goTo } from '../app/route.ts';
import { ActionDialog, type Change } from '../components/action-dialog.tsx';
import { Field, type Fields } from '../components/field.tsx';
import { duration, integer } from '../data/parsers.ts';

const cleanups = {
  '': 'Delete by age and size',
  compact: 'Compact (keep the latest value per key)',
  never: 'Retain forever',
} as const;

export function NewTopicForm(): JSX.Element {
  const onDone = ({ name }: TopicView): void => goTo(['topics', name]);
  return (
    <ActionDialog kind="primary" label="New topic" submitLabel="Create" change={creationOf} onDone={onDone}>
      {(field) => (
        <div class="columns">
          <Field label="Name" name="name" width="whole" />
          <Field label="Partitions" name="partitions" placeholder="default" />
          <Field label="Replication factor" name="replicas" placeholder="default" />
          <label class="field">
            Cleanup policy
            <select name="cleanup">
              {Object.entries(cleanups).map(([value, title]) => (
                <option key={value} value={value}>
                  {title}
                </option>
              ))}
            </select>
          </label>
          {field('cleanup') === '' && (
            <Field label="Retention" name="retention" placeholder="default, or as in 3 days" />
          )}
        </div>
      )}
    </ActionDialog>
  );
}

function parseTopicName(text: string): string {
  if (/^[\w.-]{1,249}$/.test(text.trim())) return text.trim();
  throw new Error('Expected letters, digits, dots, hyphens and underscores, 249 characters at most');
}

function creationOf(field: Fields): Change | undefined {
  const name = field.parse('name', { parse: parseTopicName });
  const partitions = field.parse('partitions', integer({ min: 1 }));
  const replicationFactor = field.parse('replicas', integer({ min: 1 }));
  const retentionMs = field('cleanup') === 'never' ? -1 : field.parse('retention', duration(1));
  const configs = {
    ...(field('cleanup') === 'compact' && { 'cleanup.policy': 'compact' }),
    ...(retentionMs !== undefined && { 'retention.ms': String(retentionMs) }),
  };
  if (name === undefined) return undefined;
  const options = [
    partitions && ` --partitions ${partitions}`,
    replicationFactor && ` --replication-factor ${replicationFactor}`,
    ...Object.entries(configs).map(([key, value]) => ` --config ${key}=${value}`),
  ];
  const body: NewTopic = { name, partitions, replicationFactor, configs };
  return {
    path: '/topics',
    method: 'POST',
    body,
    command: `tidelog topics create ${shellArgument(name, '--topic')}${options.join('')}`,
  };
}
