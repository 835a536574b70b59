/** Loads the position of an unfinished replay, and sends the batches of a replay. */
import type { ReplaySelection, ReplayState } from '@tidelog/operations/views';
import { useState } from 'preact/hooks';
import type { Problem } from '../../api/problem.ts';
import type { RecordView, Replay, Replayed, ReplayQuery, ReplayStatus } from '../../api/records.ts';
import { fetchJson, pathOf } from '../data/api-client.ts';
import { useAction } from '../data/use-action.ts';
import type { BulkSteps } from '../data/use-bulk-action.ts';
import { useSender } from '../data/use-change.ts';
import { useResource } from '../data/use-resource.ts';

interface ReplayTopics {
  readonly source: string;
  readonly sourceId: string | undefined;
  /** Undefined until the user has chosen an existing topic. */
  readonly target: string | undefined;
  readonly filters: ReplaySelection;
}

interface ReplayControl {
  /** Undefined while loading, and for a replay without transactions. */
  readonly state: ReplayState | undefined;
  /** Undefined until the replay can start. */
  readonly steps: BulkSteps<Pick<RecordView, 'partition' | 'offset'>> | undefined;
  /** Deletes the stored position. */
  readonly restart: () => void;
  readonly problem: Problem | undefined;
}

export function useReplay({ source, sourceId, target, filters: selection }: ReplayTopics): ReplayControl {
  const send = useSender();
  const [restarts, setRestarts] = useState(0);
  const path = pathOf('topics', target ?? '', 'replay');
  const query: ReplayQuery = { source, selection };
  const { data: status, problem } = useResource<ReplayStatus>(`${path}/status#${restarts}`, {
    isSnapshot: true,
    isEnabled: target !== undefined,
    load: (url, signal) => fetchJson(url, { method: 'POST', body: query, signal }),
  });
  const { state, targetId: topicId } = status ?? {};
  const end = { method: 'POST', path: `${path}/end`, body: query, expected: { topicId }, isRepeatable: true } as const;
  const restart = useAction<void, unknown>(
    () => send(end),
    () => setRestarts(restarts + 1),
  );
  const steps: ReplayControl['steps'] = {
    async apply(batch, { signal, skipsRejected }) {
      const body: Replay = {
        source,
        sourceId,
        records: batch.map(({ partition, offset }) => ({ partition, offset })),
        once: state && { selection, lastCommit: state.lastCommit },
        onRejected: skipsRejected ? 'skip' : 'stop',
      };
      const isRepeatable = state !== undefined;
      const result = await send<Replayed>({ method: 'POST', path, body, expected: { topicId }, signal, isRepeatable });
      const rejected = result.rejected?.map(({ partition, offset, reason }) => ({
        id: `${partition}@${offset}`,
        reason,
      }));
      return { changed: result.count + (result.copiedBefore ?? 0), repeated: result.unconfirmed, rejected };
    },
    finish: state && ((signal) => send({ ...end, signal })),
  };
  const isReady = target !== undefined && status !== undefined && !restart.isRunning;
  return {
    state,
    steps: isReady ? steps : undefined,
    restart: () => restart.run(),
    problem: problem ?? restart.problem,
  };
}
