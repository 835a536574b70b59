/** Formats effects as the compact lines of a scenario trace. */
import { ErrorCode } from '@tidelog/protocol';
import type { RaftEffect } from '../core/events.ts';
import type { OutboundResponse } from '../core/messages.ts';

export function describeEffect(effect: RaftEffect): string {
  switch (effect.kind) {
    case 'persistQuorumState': {
      const { leaderEpoch, leaderId, voted, isFresh } = effect.state;
      return `persist epoch=${leaderEpoch} leader=${leaderId} voted=${voted?.id ?? '-'}${isFresh ? ' fresh' : ''}`;
    }
    case 'saveLeaderHint':
      return `save hint leader=${effect.state.leaderId}`;
    case 'append': {
      const { baseOffset, epoch, controls, payload } = effect.batch;
      const values = payload.kind === 'values' ? payload.values.map(String) : controls.map(({ kind }) => kind);
      return `append ${baseOffset}@${epoch} ${values.join(' ')}`;
    }
    case 'truncate':
      return `truncate to ${effect.endOffset}`;
    case 'restartLog':
      return `restart log at ${effect.id.offset}@${effect.id.epoch}`;
    case 'send':
      return `send ${describeRequest(effect.request)} to ${effect.to.host.slice(1)}`;
    case 'respond':
      return `respond ${describeResponse(effect.response)}`;
    case 'commit':
      return `commit ${effect.highWatermark}`;
    case 'announceLeader':
      return `leader is ${effect.leaderId} in ${effect.epoch}`;
    case 'log':
      return `log: ${effect.message}`;
    default:
      return effect.kind;
  }
}

function describeRequest(request: Extract<RaftEffect, { kind: 'send' }>['request']): string {
  switch (request.kind) {
    case 'vote':
      return `${request.preVote ? 'preVote' : 'vote'} epoch=${request.epoch} log=${logEnd(request)}`;
    case 'fetch':
      return `fetch epoch=${request.currentLeaderEpoch} ${request.fetchOffset}@${request.lastFetchedEpoch}`;
    case 'fetchSnapshot':
      return `fetchSnapshot ${request.id.offset}@${request.id.epoch} from ${request.position}`;
    default:
      return request.kind;
  }
}

function describeResponse(response: OutboundResponse): string {
  const error = response.error === ErrorCode.NONE ? '' : ` error=${response.error}`;
  const leader = `leader=${response.leaderId}@${response.leaderEpoch}`;
  if (response.kind === 'vote') return `vote ${response.granted ? 'granted' : 'rejected'} ${leader}${error}`;
  if (response.kind !== 'fetch') return `${response.kind} ${leader}${error}`;
  const { read, diverging, snapshotId, highWatermark } = response;
  const describeData = (): string => {
    if (read) return ` records ${read.offset}..${read.upTo}`;
    if (diverging) return ` diverging ${diverging.offset}@${diverging.epoch}`;
    return snapshotId ? ` snapshot ${snapshotId.offset}@${snapshotId.epoch}` : '';
  };
  const data = describeData();
  return `fetch hw=${highWatermark}${data}${error}`;
}

function logEnd({ lastOffset, lastEpoch }: { lastOffset: number; lastEpoch: number }): string {
  return `${lastOffset}@${lastEpoch}`;
}
