/** `tidelog debug`: the commands that measure a cluster or read its files. */
import type { Command } from 'commander';
import { addApiVersions } from './api-versions.ts';
import { addDumpLog } from './dump-log.ts';
import { addMetadataShell } from './metadata-shell.ts';
import { addPerf } from './perf.ts';
import { addSoak } from './soak.ts';
import { addTop } from './top.ts';

export function addDebug(program: Command): void {
  const debug = program
    .command('debug')
    .description('watch traffic, measure performance, run a soak test, and inspect logs, metadata and API versions');
  addTop(debug);
  addPerf(debug);
  addSoak(debug);
  addDumpLog(debug);
  addMetadataShell(debug);
  addApiVersions(debug);
}
