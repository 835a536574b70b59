/** Prints the state of tiered storage and of the backup, for `tidelog doctor` and `tidelog backup status`. */
import { bytesText } from '@tidelog/base';
import type { Examination } from '@tidelog/operations';
import type { RemoteStorageView } from '@tidelog/operations/views';
import { printLines } from '../support/escaped-console.ts';
import { printTable } from '../support/output.ts';

const sizeText = (bytes: number | undefined): string => (bytes === undefined ? 'unknown' : bytesText(bytes));
const ageText = (ms: number | undefined): string => (ms === undefined ? 'unknown' : `${(ms / 1000).toFixed(1)} s`);

/** The names are not part of `RemoteStorageView`, which the console shows without permissions on the topics. */
export function topicsWithoutBackupOf({ reports }: Examination): string[] {
  return [...new Set(reports.flatMap(({ remote }) => remote?.topicsWithoutBackup ?? []))];
}

export function printRemoteStorage({ brokers, ...total }: RemoteStorageView, examination: Examination): void {
  const rows = [...brokers.map((one) => ({ ...one, name: `broker ${one.nodeId}` })), { ...total, name: 'cluster' }];
  printTable(rows, [
    { title: 'NODE', value: ({ name }) => name },
    { title: 'BUCKET', value: ({ bucket }) => bucket },
    { title: 'CHECKPOINT AGE', value: ({ checkpointAgeMs }) => ageText(checkpointAgeMs), right: true },
    { title: 'UPLOAD LAG', value: ({ lagBytes }) => sizeText(lagBytes), right: true },
    { title: 'LOCAL SIZE', value: ({ localBytes }) => sizeText(localBytes), right: true },
    { title: 'REMOTE SIZE', value: ({ remoteBytes }) => sizeText(remoteBytes), right: true },
  ]);
  const topics = topicsWithoutBackupOf(examination);
  if (topics.length > 0) printLines(['', `Topics that are not backed up: ${topics.join(', ')}`]);
}
