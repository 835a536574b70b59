/** Shows a record's key, value and headers, with the actions that copy, download and resend it. */
import { bytesText, timeText } from '@tidelog/base/format';
import { Check, Copy, Download } from 'lucide-preact';
import type { JSX } from 'preact';
import type { Payload, RecordPart, RecordView } from '../../api/records.ts';
import { lineOf } from '../../core/payload-text.ts';
import { ModalButton } from '../components/modal-button.tsx';
import { ProblemNote } from '../components/problem-note.tsx';
import { useCopy } from '../components/use-copy.ts';
import { pathOf, request } from '../data/api-client.ts';
import { saveFile } from '../data/save-file.ts';
import { useAction } from '../data/use-action.ts';
import { exportPages } from './download.tsx';
import { CopyButton, PayloadView } from './payload-view.tsx';
import { letterOf, ReplayForm } from './replay.tsx';
import { linkToRecord, ResendRecord } from './resend-record.tsx';

export function RecordDetail({ topic, record }: { topic: string; record: RecordView }): JSX.Element {
  const { partition, offset, timestamp, key, value, headers } = record;
  const source = { topic, partition, offset };
  const { isCopied, copy } = useCopy();
  const exporting = useAction<void, void>(async () => {
    const query = { partition, offset, endOffset: offset + 1, isolation: 'read_uncommitted' } as const;
    let text = '';
    for await (const { lines } of exportPages(topic, query)) text += lines;
    if (text === '') throw new Error('This record no longer exists.');
    copy(text.trimEnd());
  });
  const filters = { partitions: [partition], from: String(offset), until: String(offset + 1) };
  return (
    <div class="record">
      <div class="fields">
        <p class="quiet grow">
          Partition {partition}, offset {offset}, {timeText(timestamp)}
        </p>
        <button type="button" class="small" title="The original bytes, as a JSON line" onClick={() => exporting.run()}>
          {isCopied ? <Check size={12} /> : <Copy size={12} />} Copy record
        </button>
        <CopyButton label="Copy link" text={() => new URL(linkToRecord(source), location.href).href} />
        {letterOf(record) === undefined ? (
          <ResendRecord source={source} />
        ) : (
          <ModalButton class="small" label="Replay" title={`Replay dead letter ${partition}@${offset}`}>
            {(close) => <ReplayForm topic={topic} source={[record]} filters={filters} close={close} />}
          </ModalButton>
        )}
      </div>
      {exporting.problem !== undefined && <ProblemNote problem={exporting.problem} />}
      {value === null && <p>This record is a tombstone. In a compacted topic, it deletes its key.</p>}
      {value !== null && <Part of={{ ...source, part: 'value' }} payload={value} />}
      {key !== null && <Part of={{ ...source, part: 'key' }} payload={key} />}
      {headers.length > 0 && (
        <section>
          <h2>Headers</h2>
          <dl>
            {headers.map(([name, header], i) => (
              <div key={i}>
                <dt class="mono">{name}</dt>
                <dd class="mono">{header === null ? <i>null</i> : lineOf(header)}</dd>
              </div>
            ))}
          </dl>
          {record.omittedHeaders !== undefined && (
            <p class="quiet">{record.omittedHeaders} more headers are not shown.</p>
          )}
        </section>
      )}
    </div>
  );
}

function Part({ of, payload }: { of: RecordPart; payload: Payload }): JSX.Element {
  const download = useAction(async () => {
    const { topic, partition, offset, part } = of;
    const response = await request(pathOf('topics', topic, 'records', partition, offset, part));
    saveFile(`${topic}-${partition}-${offset}-${part}.${'text' in payload ? 'txt' : 'bin'}`, await response.blob());
  });
  const whenTruncated = `Download the ${of.part} to get all ${bytesText(payload.size)}.`;
  return (
    <>
      <PayloadView name={of.part === 'key' ? 'Key' : 'Value'} payload={payload} whenTruncated={whenTruncated}>
        <button type="button" class="small" title="The original bytes" onClick={() => download.run(undefined)}>
          <Download size={12} /> Download {of.part}
        </button>
      </PayloadView>
      {download.problem !== undefined && <ProblemNote problem={download.problem} />}
    </>
  );
}
