/** Shows the progress of a record search, and everything that makes its result incomplete. */
import { countOf, countText } from '@tidelog/base/format';
import type { JSX } from 'preact';
import type { RecordPage } from '../../api/records.ts';
import { linkTo } from '../app/route.ts';
import type { RecordSearch } from '../data/use-record-search.ts';

export function SearchProgress({ search }: { search: RecordSearch }): JSX.Element {
  const { status, isStale, stop, resume } = search;
  const { total = 0, remaining = 0, records = [], isComplete } = (isStale ? undefined : search.page) ?? {};
  const scanned = Math.max(0, total - remaining);
  const found = `${countText(records.length)} ${records.length === 1 ? 'match' : 'matches'} on this page.`;
  const extent = total === 0 ? '' : ` Scanned ${countText(scanned)} of ${countOf(total, 'offset')}.`;
  const remainder = remaining === 0 ? '' : extent;
  const ending = isComplete === true ? ' Searched to the end.' : remainder;
  const texts = {
    running: `Searching. ${found}${extent}`,
    stopped: `Stopped. ${found}${extent}`,
    done: found + ending,
  };
  return (
    <div class="progress">
      <p role="status">{texts[status]}</p>
      {status !== 'done' && (
        <>
          <progress max={Math.max(1, total)} value={scanned} aria-label="Search progress" />
          <button type="button" class="small" onClick={status === 'running' ? stop : resume}>
            {status === 'running' ? 'Stop' : 'Continue'}
          </button>
        </>
      )}
    </div>
  );
}

const shownPartitions = 10;

export function PageNotes({ page, showUncommitted }: { page: RecordPage; showUncommitted: () => void }): JSX.Element {
  const { unavailable, uncommitted, unreadable } = page;
  const numbers = unavailable
    .map(({ partition }) => partition)
    .sort((a, b) => a - b)
    .slice(0, shownPartitions);
  const others = unavailable.length - numbers.length;
  return (
    <>
      {unavailable.length > 0 && (
        <div class="note">
          <p>
            The records of {numbers.length === 1 ? 'partition' : 'partitions'} {numbers.join(', ')}
            {others > 0 && ` and ${countText(others)} more`} are missing. {unavailable[0]?.error}.{' '}
            <a href={linkTo([])}>See the cluster health</a>
          </p>
        </div>
      )}
      {uncommitted > 0 && (
        <div class="note">
          <p>
            An <a href={linkTo(['transactions'])}>open transaction</a> hides up to {countOf(uncommitted, 'record')} from
            this view and from read_committed consumers.
            <button type="button" class="link" onClick={showUncommitted}>
              Show uncommitted records
            </button>
          </p>
        </div>
      )}
      {unreadable > 0 && (
        <div class="note">
          <p>
            The search may have missed matches in {countOf(unreadable, 'record')} that it could not decode or read
            completely.
          </p>
        </div>
      )}
    </>
  );
}
