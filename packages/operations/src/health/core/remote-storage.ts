/** Diagnoses and summarizes tiered storage and the backup, from the reports of the nodes. */
import type { Finding } from '../../views/health.ts';
import type { RemoteStorageSummary, RemoteStorageView } from '../../views/remote-storage.ts';
import { finding, type Cause } from './causes.ts';
import { hasQuorum, newestReport, type Examination } from './examination.ts';
import type { NodeReport, RemoteReport } from './node-report.ts';
import { acceptLossAdvice, duration, numbered } from './phrases.ts';

type NodeRemoteReport = RemoteReport & Pick<NodeReport, 'nodeId' | 'stallMs'>;
type BucketState = RemoteStorageSummary['bucket'];

const worstFirst: readonly BucketState[] = ['not-owned', 'denied', 'unavailable', 'read-only'];

/** Returns one finding per problem, however many nodes have it. */
export function remoteFindings(reports: readonly NodeReport[]): Finding[] {
  const all = reports.flatMap(({ nodeId, stallMs, remote }) => (remote ? [{ nodeId, stallMs, ...remote }] : []));
  const inState = (state: BucketState, among = all) => among.filter(({ bucket }) => bucket === state);
  // The owner and the backup checkpoint are part of the metadata, so a node with stale metadata reports outdated ones.
  const settledOffset = Math.max(...reports.map(({ metadata }) => metadata.settledOffset ?? -1));
  const stale = reports.filter(({ metadata }) => metadata.offset < settledOffset).map(({ nodeId }) => nodeId);
  const current = all.filter(({ nodeId }) => !stale.includes(nodeId));
  const lagging = current.filter(({ bucket, checkpointAgeMs = 0, tailIntervalMs, stallMs }) => {
    return (bucket === 'ok' || bucket === 'unknown') && checkpointAgeMs > 2 * tailIntervalMs + stallMs;
  });
  const losses = all.flatMap(({ partitionsWithLoss = [] }) => partitionsWithLoss);
  return [
    ...describe('bucket-not-owned', inState('not-owned', current), (nodes) => `Uploads are disabled on ${nodes}`),
    ...describe('bucket-denied', inState('denied'), (nodes) => `The bucket rejects the requests of ${nodes}`),
    ...describe('bucket-unavailable', inState('unavailable'), (nodes) => `The bucket is unavailable to ${nodes}`),
    ...describe('bucket-read-only', inState('read-only', current), () => {
      return 'The cluster was restored and has not been promoted, so new records are neither tiered nor backed up';
    }),
    ...downloadFindings(all, losses),
    ...describe('backup-lag', lagging, () => 'The backup lags'),
    ...describe(
      'bucket-lost-objects',
      all.filter(({ lostObjects = 0 }) => lostObjects > 0),
      (nodes) => `The bucket lacks intact objects or records of partitions on ${nodes}`,
    ).map((one) => withLossAdvice(one, losses)),
  ];
}

const withLossAdvice = (one: Finding, losses: readonly string[]): Finding =>
  losses.length === 0 ? one : { ...one, remedy: `${one.remedy} ${acceptLossAdvice(losses)}` };

/** The metadata has a leader for these partitions, so only that broker knows that they are offline. */
function downloadFindings(all: readonly NodeRemoteReport[], losses: readonly string[]): Finding[] {
  const names = all.flatMap(({ downloading = [] }) => downloading);
  if (names.length === 0) return [];
  const list = `${names.slice(0, 5).join(', ')}${names.length > 5 ? ' and more' : ''}`;
  const remedy =
    'Wait for the download, or for the check for lost transaction markers after a crash. If either fails, the log ' +
    'of the leader has the reason (docs/operate/backup.md#one-disk-was-lost).';
  const problem = `Partitions are offline until they are checked or downloaded from the bucket: ${list}.`;
  const offlineLosses = losses.filter((name) => names.includes(name));
  return [withLossAdvice(finding('offline-partitions', problem, { remedy }), offlineLosses)];
}

function describe(cause: Cause, affected: readonly NodeRemoteReport[], problem: (nodes: string) => string): Finding[] {
  if (affected.length === 0) return [];
  const ids = affected.map(({ nodeId }) => nodeId);
  const error = affected.find((one) => one.error !== undefined)?.error;
  const ageMs = maximum(affected.map(completeAgeOf));
  const effect = ageMs === undefined ? '' : ` The backup checkpoint is ${duration(ageMs)} old.`;
  return [finding(cause, `${problem(numbered('node', ids))}${error === undefined ? '' : `: ${error}`}.${effect}`)];
}

/** The rounds stay consistent after the loss of an object, but the bucket no longer has every earlier record. */
function completeAgeOf({ checkpointAgeMs, lostObjects = 0 }: RemoteReport): number | undefined {
  return lostObjects > 0 ? undefined : checkpointAgeMs;
}

/** Returns undefined if no broker reports a bucket. A total is absent unless it covers every partition. */
export function remoteStorageOf(examination: Examination): RemoteStorageView | undefined {
  const { reports } = examination;
  if (reports.every(({ remote }) => remote === undefined)) return undefined;
  const brokers = examination.brokers.map(({ id: nodeId }): RemoteStorageView['brokers'][number] => {
    const remote = reports.find((report) => report.nodeId === nodeId)?.remote;
    const { bucket = 'unknown', localBytes, remoteBytes, lagBytes } = remote ?? {};
    return { nodeId, bucket, checkpointAgeMs: remote && completeAgeOf(remote), localBytes, remoteBytes, lagBytes };
  });
  // A fenced broker leads no partitions, so the totals do not depend on it.
  const leaders = brokers.filter((_, i) => examination.brokers[i]?.isFenced === false);
  // A broker of another version can report a state that this version does not know.
  const otherwise = leaders.every((one) => one.bucket === 'ok') ? 'ok' : 'unknown';
  const bucket = worstFirst.find((state) => leaders.some((one) => one.bucket === state)) ?? otherwise;
  const newest = newestReport(examination);
  const isComplete = newest !== undefined && hasQuorum(newest) && newest.metadata.partitions.offline.count === 0;
  if (!isComplete || leaders.length === 0) return { bucket: bucket === 'ok' ? 'unknown' : bucket, brokers };
  return {
    bucket,
    brokers,
    checkpointAgeMs: maximum(leaders.map((one) => one.checkpointAgeMs)),
    restorableFrom: reports.map(({ remote }) => remote?.restorableFrom).find((time) => time !== undefined),
    localBytes: sum(leaders.map((one) => one.localBytes)),
    remoteBytes: sum(leaders.map((one) => one.remoteBytes)),
    lagBytes: sum(leaders.map((one) => one.lagBytes)),
  };
}

type Values = readonly (number | undefined)[];

const areKnown = (values: Values): values is readonly number[] => !values.includes(undefined);
const maximum = (values: Values): number | undefined => (areKnown(values) ? Math.max(...values) : undefined);
const sum = (values: Values): number | undefined => (areKnown(values) ? values.reduce((a, b) => a + b) : undefined);
