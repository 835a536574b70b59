/** Summarizes the cluster's health in one sentence, with advice if it is unhealthy. */
import type { BrokerView, ClusterView } from '@tidelog/operations/views';
import { countOf, countText, durationText } from '../../core/format.ts';
import type { Tone } from '../components/state.tsx';

export interface Verdict {
  readonly tone: Tone;
  readonly text: string;
  readonly advice?: string;
}

export function verdictOn(cluster: ClusterView, now: number): Verdict {
  const { controllerId, brokers } = cluster;
  const down = brokers.filter(({ state }) => state === 'down');
  const because = down.length === 0 ? '' : `, because ${downText(down, now)}`;
  const { tone, text } = partitionsText(cluster);
  if (controllerId < 0) {
    const advice = 'Metadata changes require a majority of the controllers. Start the controllers that are down.';
    return { tone: 'bad', text: `There is no active controller${because}.`, advice };
  }
  if (tone !== 'good') {
    const advice =
      down.length === 0
        ? 'A lagging replica usually catches up on its own. If it does not, check the log of its broker.'
        : `Restart the ${down.length === 1 ? 'broker' : 'brokers'}. Replicas catch up automatically.`;
    return { tone, text: `${text}${because}.`, advice };
  }
  // Give no advice for a full disk, because the health findings on the same page already include the fix.
  const full = brokers.find(({ disk }) => disk?.isNearlyFull === true);
  if (full !== undefined) {
    return { tone: 'warn', text: `${text}, but the disk of broker ${full.nodeId} is nearly full.` };
  }
  if (down.length === 0) return { tone, text: `${text}.` };
  const advice = 'No partition is affected, because the brokers that are down host no replicas.';
  return { tone: 'warn', text: `${text}, but ${downText(down, now)}.`, advice };
}

function partitionsText({ offline, underReplicated, partitions }: ClusterView): { tone: Tone; text: string } {
  if (offline.count > 0) {
    return {
      tone: 'bad',
      text: `${countOf(offline.count, 'partition')} ${offline.count === 1 ? 'is' : 'are'} offline`,
    };
  }
  if (underReplicated.count > 0) {
    const { count } = underReplicated;
    return { tone: 'warn', text: `${countOf(count, 'partition')} ${count === 1 ? 'is' : 'are'} under-replicated` };
  }
  if (partitions === 0) return { tone: 'good', text: 'Ready for the first topic' };
  return {
    tone: 'good',
    text: partitions === 1 ? '1 partition is in sync' : `All ${countText(partitions)} partitions are in sync`,
  };
}

function downText(down: readonly BrokerView[], now: number): string {
  const ids = down.map(({ nodeId }) => nodeId);
  const since = Math.min(...down.map(({ since = now }) => since));
  const duration = now - since > 1000 ? ` for ${durationText(now - since)}` : '';
  if (ids.length === 1) return `broker ${ids[0]} ${duration === '' ? 'is down' : `has been down${duration}`}`;
  const names = `brokers ${ids.slice(0, -1).join(', ')} and ${ids.at(-1)}`;
  return duration === '' ? `${names} are down` : `${names} have been down${duration}`;
}
