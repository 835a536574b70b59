/** `tidelog backup status`: shows the backup checkpoint, the upload lag and the size per tier. */
import { diagnose, remoteFindings, remoteStorageOf } from '@tidelog/operations';
import type { CommonFlags } from '../support/common-options.ts';
import { printJson } from '../support/output.ts';
import { examine } from './examine.ts';
import { printFindings } from './findings.ts';
import { printRemoteStorage, topicsWithoutBackupOf } from './remote-storage.ts';

export async function showRemoteStatus(flags: CommonFlags): Promise<void> {
  const examination = await examine(flags);
  const storage = remoteStorageOf(examination);
  if (storage === undefined) {
    const [reason] = examination.reports.length === 0 ? diagnose(examination) : [];
    throw new Error(reason?.problem ?? 'the cluster has no bucket: set remote.storage.url on every node');
  }
  const findings = remoteFindings(examination.reports);
  if (flags.json === true) printJson({ ...storage, topicsWithoutBackup: topicsWithoutBackupOf(examination), findings });
  else {
    printRemoteStorage(storage, examination);
    printFindings(findings);
  }
  if (findings.some(({ severity }) => severity === 'error')) process.exitCode = 1;
  else if (storage.bucket === 'unknown') process.exitCode = 2;
}
