/** The state of tiered storage and of the backup: a summary for the overview, and a table for the brokers page. */
import { bytesText, clockText, durationText } from '@tidelog/base/format';
import type { RemoteStorageSummary, RemoteStorageView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { linkTo } from '../app/route.ts';
import { CommandFooter } from '../components/command.tsx';
import { State, type Tone } from '../components/state.tsx';

interface Props {
  readonly storage: RemoteStorageView | undefined;
  /** True if the last request failed, so that the values are outdated. */
  readonly isStale: boolean;
}

const states: Readonly<Record<RemoteStorageSummary['bucket'], readonly [Tone, string]>> = {
  ok: ['good', 'available'],
  unavailable: ['bad', 'unavailable'],
  denied: ['bad', 'access denied'],
  'not-owned': ['bad', 'prefix not owned'],
  'read-only': ['warn', 'not promoted'],
  unknown: ['quiet', 'unknown'],
};

const unknown: RemoteStorageSummary = { bucket: 'unknown' };
const sizeText = (bytes: number | undefined): string => (bytes === undefined ? 'unknown' : bytesText(bytes));
const ageText = (ms: number | undefined): string => (ms === undefined ? 'unknown' : durationText(ms));

function BucketState({ bucket }: Pick<RemoteStorageSummary, 'bucket'>): JSX.Element {
  const [tone, text] = states[bucket];
  return <State tone={tone}>{text}</State>;
}

export function RemoteStorageCard({ storage, isStale }: Props): JSX.Element | null {
  if (storage === undefined) return null;
  const { bucket, checkpointAgeMs, lagBytes, localBytes, remoteBytes } = isStale ? unknown : storage;
  const from = isStale ? undefined : storage.restorableFrom;
  return (
    <article class="card">
      <h2>
        <a href={linkTo(['brokers'])}>Bucket</a>
        <BucketState bucket={bucket} />
      </h2>
      <dl>
        <dt>Backup checkpoint age</dt>
        <dd>{ageText(checkpointAgeMs)}</dd>
        <dt>Restorable from</dt>
        <dd>{from === undefined ? 'unknown' : clockText(new Date(from), new Date())}</dd>
        <dt>Upload lag</dt>
        <dd>{sizeText(lagBytes)}</dd>
        <dt>Local size</dt>
        <dd>{sizeText(localBytes)}</dd>
        <dt>Remote size</dt>
        <dd>{sizeText(remoteBytes)}</dd>
      </dl>
    </article>
  );
}

export function RemoteStorageTable({ storage, isStale }: Props): JSX.Element | null {
  if (storage === undefined) return null;
  return (
    <section class="part">
      <h2>Tiered storage and backup</h2>
      <table>
        <thead>
          <tr>
            <th>Broker</th>
            <th>Bucket</th>
            <th class="number">Checkpoint age</th>
            <th class="number medium">Upload lag</th>
            <th class="number medium">Local size</th>
            <th class="number medium">Remote size</th>
          </tr>
        </thead>
        <tbody>
          {storage.brokers.map(({ nodeId, ...reported }) => {
            const { bucket, checkpointAgeMs, lagBytes, localBytes, remoteBytes } = isStale ? unknown : reported;
            return (
              <tr key={nodeId}>
                <td>
                  <a href={linkTo(['brokers', String(nodeId)])}>Broker {nodeId}</a>
                </td>
                <td>
                  <BucketState bucket={bucket} />
                </td>
                <td class="number">{ageText(checkpointAgeMs)}</td>
                <td class="number medium">{sizeText(lagBytes)}</td>
                <td class="number medium">{sizeText(localBytes)}</td>
                <td class="number medium">{sizeText(remoteBytes)}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
      <CommandFooter text="tidelog backup status" />
    </section>
  );
}
