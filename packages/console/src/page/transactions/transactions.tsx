/** The transactions page. It shows which open transactions block the last stable offset, oldest first. */
import { countOf, countText, durationText, exactDurationText } from '@tidelog/base/format';
import { shellArgument } from '@tidelog/base/shell-word';
import type { OpenTransaction, TransactionsView } from '@tidelog/operations/views';
import type { JSX } from 'preact';
import { linkTo } from '../app/route.ts';
import { ActionDialog } from '../components/action-dialog.tsx';
import { CommandFooter } from '../components/command.tsx';
import { Loaded } from '../components/loaded.tsx';
import { State, type Tone } from '../components/state.tsx';
import { pathOf } from '../data/api-client.ts';
import { useResource } from '../data/use-resource.ts';

/** Most transactions end within seconds. One that is open for this long is shown as a warning. */
const longMs = 60_000;
const shownPartitions = 4;

export function Transactions(): JSX.Element {
  const transactions = useResource<TransactionsView>('/transactions');
  return (
    <>
      <header class="bar">
        <h1>Transactions</h1>
      </header>
      <Loaded resource={transactions}>
        {(data) => (
          <>
            <Verdict view={data} />
            {data.open.length > 0 && <TransactionTable open={data.open} />}
            {data.omitted > 0 && <p class="quiet after">{countOf(data.omitted, 'newer transaction')} not shown.</p>}
          </>
        )}
      </Loaded>
      <CommandFooter text="tidelog transactions list" />
    </>
  );
}

function Verdict({ view }: { view: TransactionsView }): JSX.Element {
  const { open, omitted, isRestricted, areCoordinatorsAvailable, unavailablePartitions } = view;
  const [first] = open;
  const gaps = [
    ...(areCoordinatorsAvailable ? [] : ['a transaction coordinator is unavailable']),
    ...(unavailablePartitions === 0 ? [] : [`${countOf(unavailablePartitions, 'partition')} cannot be checked`]),
  ];
  const isComplete = gaps.length === 0 && !isRestricted;
  const scope = isRestricted ? ' among those that you are authorized to describe' : '';
  const none = isComplete ? 'No transaction is open.' : `No open transaction was found${scope}.`;
  return (
    <>
      {gaps.length > 0 && (
        <p class="note">
          <span>
            The list may be incomplete: {gaps.join(', and ')}. <a href={linkTo([])}>See the cluster health</a>
          </span>
        </p>
      )}
      <p class="summary before">
        {first === undefined && <State tone={isComplete ? 'good' : 'quiet'}>{none}</State>}
        {first !== undefined && <State tone={toneOf(first)}>{summaryOf(first, open.length + omitted)}</State>}
      </p>
    </>
  );
}

function summaryOf({ state, ageMs, transactionalId, partitions: [first] }: OpenTransaction, count: number): string {
  const place = `${first?.topic}-${first?.partition}`;
  if (state === 'Hanging')
    return `A hanging transaction blocks read_committed consumers of ${place} until you abort it.`;
  if (state === 'Unknown') return `A transaction blocks read_committed consumers of ${place}. Its state is unknown.`;
  const age = ageMs === undefined ? 'an unknown time' : durationText(ageMs);
  const oldest =
    count === 1 ? `Transaction ${transactionalId}` : `The oldest of ${count} transactions, ${transactionalId},`;
  return `${oldest} has been open for ${age}. It blocks read_committed consumers until it ends.`;
}

function toneOf({ state, ageMs = 0 }: OpenTransaction): Tone {
  if (state === 'Hanging') return 'bad';
  return state === 'Unknown' || ageMs >= longMs ? 'warn' : 'good';
}

function TransactionTable({ open }: { open: readonly OpenTransaction[] }): JSX.Element {
  return (
    <table class="stacked">
      <thead>
        <tr>
          <th>Transactional ID</th>
          <th>State</th>
          <th class="number">Age</th>
          <th class="number">Timeout</th>
          <th>Blocked partitions</th>
          <th>
            <span class="unseen">Actions</span>
          </th>
        </tr>
      </thead>
      <tbody>
        {open.map((one) => {
          const { transactionalId, producerId, state, ageMs, timeoutMs, partitions } = one;
          return (
            <tr key={transactionalId ?? `${producerId} ${partitions[0]?.topic} ${partitions[0]?.partition}`}>
              <td class="name" title={`Producer ID ${producerId}`}>
                {transactionalId ?? <i>producer ID {producerId}</i>}
              </td>
              <td data-label="State">
                <State tone={toneOf(one)}>{state}</State>
              </td>
              <td class="number" data-label="Age">
                {ageMs === undefined ? 'unknown' : durationText(ageMs)}
              </td>
              <td class="number" data-label="Timeout">
                {timeoutText(timeoutMs, state)}
              </td>
              <td data-label="Blocks">
                <BlockedPartitions partitions={partitions} />
              </td>
              <td class="row-actions">
                <Abort transaction={one} />
              </td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

function timeoutText(timeoutMs: number | undefined, state: string): string {
  if (timeoutMs !== undefined) return exactDurationText(timeoutMs);
  return state === 'Hanging' ? 'never' : 'unknown';
}

function BlockedPartitions({ partitions }: Pick<OpenTransaction, 'partitions'>): JSX.Element {
  const sorted = partitions.toSorted((a, b) => (b.blockedOffsets ?? 0) - (a.blockedOffsets ?? 0));
  return (
    <ul>
      {sorted.slice(0, shownPartitions).map(({ topic, partition, firstOffset, blockedOffsets = 0 }) => {
        const start = { from: 'offset', at: String(firstOffset ?? 0), partition: String(partition), uncommitted: 'on' };
        return (
          <li key={`${topic}-${partition}`}>
            <a class="mono" href={linkTo(['topics', topic], firstOffset === undefined ? {} : start)}>
              {topic}-{partition}
            </a>
            {firstOffset !== undefined && (
              <span class="quiet">
                : {countOf(blockedOffsets, 'record')} from offset {countText(firstOffset)}
              </span>
            )}
          </li>
        );
      })}
      {sorted.length > shownPartitions && <li class="quiet">and {countText(sorted.length - shownPartitions)} more</li>}
    </ul>
  );
}

function Abort({ transaction }: { transaction: OpenTransaction }): JSX.Element | null {
  const { transactionalId: id, state, partitions } = transaction;
  const button = { kind: 'danger', label: 'Abort', submitLabel: 'Abort transaction' } as const;
  if (id !== undefined) {
    if (state !== 'Ongoing') return null;
    const path = pathOf('transactions', id, 'terminate');
    const command = `tidelog transactions force-terminate ${shellArgument(id, '--transactional-id')}`;
    return (
      <ActionDialog
        {...button}
        title={`Abort transaction ${id}`}
        change={() => ({ path, method: 'POST', expected: { transaction: transaction.transaction }, command })}
      >
        <p>
          Consumers with read_committed will never see the records of this transaction. Its producer is fenced and must
          be restarted.
        </p>
      </ActionDialog>
    );
  }
  if (state !== 'Hanging' || partitions[0] === undefined) return null;
  const { topic, partition, firstOffset } = partitions[0];
  const command = `tidelog transactions abort ${topic} --partition ${partition} --start-offset ${firstOffset}`;
  const body = { topic, partition, firstOffset };
  return (
    <ActionDialog
      {...button}
      title={`Abort the hanging transaction in ${topic}-${partition}`}
      change={() => ({ path: '/hanging-transactions/abort', method: 'POST', body, command })}
    >
      <p>
        No coordinator knows this transaction, so it never times out. Consumers with read_committed will skip its
        records and continue.
      </p>
    </ActionDialog>
  );
}
