/** Draws records. If a row is too narrow for all of them, it shows the newest. */
import type { JSX } from 'preact';
import { maxVisibleRecords } from '../../cluster/core/settings.ts';
import type { LogView, StoredRecord } from '../../cluster/core/view.ts';

/** `anchor` names the end of the log, where records in flight depart and arrive. */
export function Log({ log: { records, highWatermark }, anchor }: { log: LogView; anchor: string }): JSX.Element {
  const visible = records.slice(-maxVisibleRecords);
  const lastCommitted = visible.findLast(({ offset }) => offset < highWatermark);
  const stateOf = ({ offset }: StoredRecord): string => (offset < highWatermark ? 'committed' : 'uncommitted');
  const describe = (record: StoredRecord): string => `${record.value} at offset ${record.offset}, ${stateOf(record)}`;
  const watermark = <span class="watermark" title={`High watermark: ${highWatermark}`} />;
  return (
    <div class="strip log" role="img" aria-label={visible.map(describe).join('; ') || 'Empty log'}>
      {Array.from(
        Map.groupBy(visible, ({ segment }) => segment),
        ([segment, members], position) => (
          <div key={segment} class="segment">
            {position === 0 && lastCommitted === undefined && watermark}
            {members.flatMap((record, i) => [
              <div
                key={record.offset}
                class={record.batch === members[i - 1]?.batch ? 'slot same-batch' : 'slot'}
                title={`${describe(record)}, key ${record.key ?? 'null'}`}
              >
                <span class={`record ${stateOf(record)}`}>{record.value}</span>
                {record.offset}
              </div>,
              record === lastCommitted && watermark,
            ])}
          </div>
        ),
      )}
      {visible.length === 0 && <small>empty</small>}
      <span data-anchor={anchor} />
    </div>
  );
}

/** The records in a client. */
export function RecordList({ values, host }: { values: readonly string[]; host: string }): JSX.Element {
  return (
    <div class="strip">
      {values.map((value, i) => (
        <span key={i} class="record">
          {value}
        </span>
      ))}
      <span data-anchor={host} />
    </div>
  );
}

export function Legend(): JSX.Element {
  return (
    <ul class="legend" aria-label="Legend">
      <li>
        <span class="record">A2</span> key ada, 2nd record
      </li>
      <li>
        <span class="record committed" /> committed
      </li>
      <li>
        <span class="record uncommitted" /> uncommitted
      </li>
      <li>
        <span class="watermark" /> high watermark
      </li>
      <li>
        <span class="segment">0 1 2</span> segment with offsets
      </li>
      <li>
        <b>ISR</b> in-sync replicas
      </li>
    </ul>
  );
}
