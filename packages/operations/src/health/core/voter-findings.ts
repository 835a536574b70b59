/** Diagnoses controllers that are running but do not count toward the quorum's majority. */
import { shellWord } from '@tidelog/base/shell-word';
import { addressText, counted } from '@tidelog/base';
import type { Finding } from '../../views/health.ts';
import { finding } from './causes.ts';
import { newestReport, type Examination } from './examination.ts';
import type { LaggingVoter, Peer } from './node-report.ts';

/** `ofNodes` are the findings about nodes. An error among them already explains the lag of its node. */
export function voterFindings(examination: Examination, ofNodes: readonly Finding[]): Finding[] {
  const { leaderId, voters = [] } = newestReport(examination) ?? {};
  // Clients cannot query a dedicated controller, so its observations come from a broker's probe.
  const leader =
    examination.reports.find(({ nodeId }) => nodeId === leaderId) ?? voters.find(({ id }) => id === leaderId)?.disks;
  const lagging = leader?.laggingVoters ?? [];
  const majority = Math.floor(voters.length / 2) + 1;
  const working = voters.length - lagging.length;
  const risk = `Only ${working} of ${counted(voters.length, 'voter')} work, and the quorum needs ${majority}.`;
  return voters.flatMap((voter) => {
    const { id: nodeId } = voter;
    const lag = lagging.find(({ id }) => id === nodeId);
    if (lag?.newDirectoryId !== undefined) {
      const problem = `Controller ${nodeId} has a new disk, so it cannot vote. ${risk}`;
      return finding('voter-lagging', problem, { nodeId, remedy: replacementAdvice(voter, lag) });
    }
    if (lag === undefined || ofNodes.some((one) => one.nodeId === nodeId && one.severity === 'error')) return [];
    return finding('voter-lagging', `Controller ${nodeId} is not replicating the metadata log. ${risk}`, { nodeId });
  });
}

function replacementAdvice({ id, address }: Peer, { directoryId, newDirectoryId, listener }: LaggingVoter): string {
  const voter = `--controller-id ${id} --controller-directory-id`;
  const remove = `tidelog cluster quorum remove-controller ${voter}=${directoryId}`;
  const endpoint = shellWord(`${listener}://${addressText(address)}`);
  const add = `tidelog cluster quorum add-controller ${voter}=${newDirectoryId} --endpoint ${endpoint}`;
  return `Run "${remove}", and then "${add}".`;
}
