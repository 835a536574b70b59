/** Is it well? One sentence, and what to do when it is not. */
import type { BrokerView, ClusterView } from '@tidelog/operations/views';
import { countOf, countText, durationText } from '../../core/format.ts';
import type { Tone } from '../pieces/state.tsx';

export interface Verdict {
  readonly tone: Tone;
  readonly text: string;
  readonly advice?: string;
}

export function verdictOn(cluster: ClusterView, now: number): Verdict {
  const { controllerId, brokers } = cluster;
  const away = brokers.filter(({ state }) => state === 'down');
  const because = away.length === 0 ? '' : `, because ${awayText(away, now)}`;
  const { tone, text } = partitionsText(cluster);
  if (controllerId < 0) {
    const advice =
      'Nothing can be created or moved until a majority of the controllers runs. Start those that are away.';
    return { tone: 'bad', text: `No controller leads${because}.`, advice };
  }
  if (tone !== 'good') {
    const advice =
      away.length === 0
        ? 'A copy that has just fallen behind catches up by itself. If it stays so, look at the log of its broker.'
        : `Start ${away.length === 1 ? 'it' : 'them'} again: what was missed is copied by itself.`;
    return { tone, text: `${text}${because}.`, advice };
  }
  // What to do then is among the findings.
  const full = brokers.find(({ disk }) => disk?.isNearlyFull === true);
  if (full !== undefined) {
    return { tone: 'warn', text: `${text}, but the disk of broker ${full.nodeId} is nearly full.` };
  }
  if (away.length === 0) return { tone, text: `${text}.` };
  const advice = 'Nothing is missing for it: its copies have been moved, or it never had any.';
  return { tone: 'warn', text: `${text}, but ${awayText(away, now)}.`, advice };
}

function partitionsText({ offline, underReplicated, partitions }: ClusterView): { tone: Tone; text: string } {
  if (offline.count > 0) {
    return { tone: 'bad', text: `${countOf(offline.count, 'partition')} can be neither read nor written` };
  }
  if (underReplicated.count > 0) {
    const { count } = underReplicated;
    return { tone: 'warn', text: `${countOf(count, 'partition')} ${count === 1 ? 'lacks' : 'lack'} a copy` };
  }
  if (partitions === 0) return { tone: 'good', text: 'Ready for the first topic' };
  return {
    tone: 'good',
    text: partitions === 1 ? 'The one partition is in sync' : `All ${countText(partitions)} partitions are in sync`,
  };
}

function awayText(away: readonly BrokerView[], now: number): string {
  const ids = away.map(({ nodeId }) => nodeId);
  const since = Math.min(...away.map(({ since = now }) => since));
  const forHow = now - since > 1000 ? ` for ${durationText(now - since)}` : '';
  if (ids.length === 1) return `broker ${ids[0]} has been away${forHow || ' for a moment'}`;
  return `brokers ${ids.slice(0, -1).join(', ')} and ${ids.at(-1)} have been away${forHow || ' for a moment'}`;
}
