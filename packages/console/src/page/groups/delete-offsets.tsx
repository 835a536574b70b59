/** The dialog that deletes a group's offsets for one topic or partition. */
import { shellArgument } from '@tidelog/base/shell-word';
import type { GroupView, OffsetDeletion } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { offsetsFact } from '../../core/conditions.ts';
import { ActionDialog, type Change } from '../components/action-dialog.tsx';
import { Field, type Fields } from '../components/field.tsx';
import { pathOf } from '../data/api-client.ts';
import { integer } from '../data/parsers.ts';

/** Returns the `--topic` option of `tidelog groups`. Without a partition, it selects the whole topic. */
export const topicOptionOf = (topic: string, partition: number | undefined): string =>
  partition === undefined ? `--topic ${topic}` : `--topic ${topic}:${partition}`;

export function DeleteOffsets({ group: view }: { group: GroupView }): JSX.Element {
  const { groupId, type, topics } = view;
  const change = (field: Fields): Change | undefined => {
    const topic = field('topic');
    const partition = field.parse('partition', integer());
    if (topic === '') return undefined;
    const body: OffsetDeletion = { topic, partition };
    const group = shellArgument(groupId, '--group');
    const command = `tidelog groups delete-offsets ${group} ${topicOptionOf(topic, partition)}`;
    return {
      method: 'POST',
      path: pathOf('groups', groupId, 'offsets', 'delete'),
      body,
      expected: { offsets: offsetsFact(view, topic) },
      command,
    };
  };
  const isShare = type === 'share';
  return (
    <ActionDialog kind="danger" label="Delete offsets" submitLabel="Delete offsets" change={change}>
      <p>
        {isShare ? 'The group must have no members.' : 'No member may be subscribed to the topic.'} A consumer that
        reads it again starts according to {isShare && 'share.'}auto.offset.reset, so it can skip or repeat records.
      </p>
      <div class="fields">
        <label class="field grow">
          Topic
          <select name="topic">
            <option value="">Select a topic</option>
            {topics.map(({ name }) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        {!isShare && <Field label="Partition" name="partition" width="short" placeholder="All" />}
      </div>
    </ActionDialog>
  );
}
