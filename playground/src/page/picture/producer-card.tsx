import { Repeat, Send, Square, Unlink } from 'lucide-preact';
import type { JSX } from 'preact';
import { useContext, useState } from 'preact/hooks';
import { keys, maxVisibleRecords } from '../../cluster/core/settings.ts';
import type { ProducerView } from '../../cluster/core/view.ts';
import { producerHost } from '../../cluster/order-producer.ts';
import { Action, ActiveControls, Setting } from '../controls.tsx';
import { RecordList } from './log.tsx';

const noKey = '(none)';

export function ProducerCard({ producer: view }: { producer: ProducerView }): JSX.Element {
  const { acks, idempotent, lingerMs, pending, isContinuous } = view;
  return (
    <section class="card producer" aria-label="Producer">
      <div class="row">
        <h2>Producer</h2>
        <div class="settings">
          <Setting
            name="acks"
            hint="How many in-sync replicas must have a record before the leader acknowledges it"
            value={acks}
            options={['all', 1, 0]}
            apply={({ producer }, value) => producer.configure({ acks: value })}
          />
          {acks === 'all' && (
            <Setting
              name="enable.idempotence"
              hint="Lets the leader recognize a retry. It requires acks=all."
              value={idempotent}
              options={[true, false]}
              apply={({ producer }, value) => producer.configure({ idempotent: value })}
            />
          )}
          <Setting
            name="linger.ms"
            hint="How long the producer waits for more records to fill a batch"
            value={lingerMs}
            options={[0, 1000, 3000]}
            apply={({ producer }, value) => producer.configure({ lingerMs: value })}
          />
        </div>
      </div>
      <div class="row">
        <div class="pending">
          <small>Unacknowledged: {pending.length}</small>
          <RecordList values={pending.slice(-maxVisibleRecords)} host={producerHost} />
        </div>
        {useContext(ActiveControls) && <SendControls isContinuous={isContinuous} />}
      </div>
    </section>
  );
}

function SendControls({ isContinuous }: { isContinuous: boolean }): JSX.Element {
  const [key, setKey] = useState('ada');
  return (
    <div class="actions">
      <Setting
        name="Key"
        hint="The key determines the partition"
        value={key}
        options={[...keys, noKey]}
        apply={(_, value) => setKey(value)}
      />
      <Action
        label="Send"
        icon={Send}
        look="primary"
        run={({ producer }) => producer.send(key === noKey ? undefined : key)}
      />
      <Action
        label={isContinuous ? 'Stop stream' : 'Start stream'}
        icon={isContinuous ? Square : Repeat}
        run={({ producer }) => producer.toggleContinuous()}
      />
      <Action
        label="Drop next ack"
        icon={Unlink}
        look="danger"
        run={({ producer }) => producer.dropNextAcknowledgment()}
      />
    </div>
  );
}
