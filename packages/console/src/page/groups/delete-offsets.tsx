/** The dialog that deletes a group's offsets for one topic or partition. */
import { shellArgument } from '@tidelog/base/shell-word';
import type { GroupView, OffsetDeletion } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { ActionDialog, type Change, type Fields } from '../components/action-dialog.tsx';
import { pathOf } from '../data/api-client.ts';

/** Returns the `--topic` option of `tidelog groups`. An empty partition selects the whole topic. */
export const topicOptionOf = (topic: string, partition: string): string =>
  partition === '' ? `--topic ${topic}` : `--topic ${topic}:${partition}`;

export function DeleteOffsets({ group: { groupId, type, topics } }: { group: GroupView }): JSX.Element {
  const change = (field: Fields): Change | undefined => {
    const topic = field('topic');
    const partition = field('partition');
    if (topic === '') return undefined;
    const body: OffsetDeletion = { topic, ...(partition !== '' && { partition: Number(partition) }) };
    const group = shellArgument(groupId, '--group');
    const command = `tidelog groups delete-offsets ${group} ${topicOptionOf(topic, partition)}`;
    return { method: 'POST', path: pathOf('groups', groupId, 'offsets', 'delete'), body, command };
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
        {!isShare && (
          <label class="field">
            Partition
            <input name="partition" type="number" min={0} placeholder="All" />
          </label>
        )}
      </div>
    </ActionDialog>
  );
}
