/**
 * `tidelog doctor`: diagnoses a cluster and suggests fixes.
 */
import { addressText, counted } from '@tidelog/base';
import {
  brokerState,
  diagnose,
  newestReport,
  remoteStorageOf,
  type Examination,
  type Finding,
  type ProbeResult,
} from '@tidelog/operations';
import type { Command } from 'commander';
import { examine } from '../doctor/examine.ts';
import { printFindings } from '../doctor/findings.ts';
import { printRemoteStorage } from '../doctor/remote-storage.ts';
import { withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printLines } from '../support/escaped-console.ts';
import { printJson, printTable } from '../support/output.ts';

const examples = `
The command connects like a client: first to the bootstrap servers, then to every address that the brokers advertise.
Run it on the machine or in the container where the failing client runs. It also reads each broker's health report,
which covers the quorum, disks, partitions, transactions, consumer groups, quotas, certificates, clocks and the bucket.

The exit code is 0 only if there is evidence that every partition can commit. It is 1 if the command finds an error,
and 2 if it finds none but part of the state is unknown.

Example:
  tidelog doctor --bootstrap-server kafka:9092`;

export function addDoctor(program: Command): void {
  withCommonOptions(program.command('doctor').description('diagnose connectivity and cluster health problems'))
    .addHelpText('after', examples)
    .action(async (flags: CommonFlags) => {
      const examination = await examine(flags);
      const findings = diagnose(examination);
      if (flags.json === true) printJson({ ...examination, remoteStorage: remoteStorageOf(examination), findings });
      else print(examination, findings);
      if (findings[0]?.severity === 'error') process.exitCode = 1;
      if (findings[0]?.severity === 'unknown') process.exitCode = 2;
    });
}

function print(examination: Examination, findings: readonly Finding[]): void {
  const { bootstrap, brokers, clusterId } = examination;
  const rows = [
    ...bootstrap.map(({ address, probe }) => ({ node: 'bootstrap', address, state: states[probe.kind] })),
    ...brokers.map(({ id, address }) => ({ node: `broker ${id}`, address, state: brokerState(id, findings) })),
  ];
  printTable(rows, [
    { title: 'NODE', value: ({ node }) => node },
    { title: 'ADDRESS', value: ({ address }) => addressText(address) },
    { title: 'STATE', value: ({ state }) => state },
  ]);
  const storage = remoteStorageOf(examination);
  if (storage !== undefined) {
    console.log();
    printRemoteStorage(storage, examination);
  }
  printFindings(findings);
  if (findings.some(({ severity }) => severity !== 'info')) return;
  const partitions = newestReport(examination)?.metadata.partitions.all ?? 0;
  const size = `${counted(brokers.length, 'broker')}, ${counted(partitions, 'partition')}`;
  printLines(['', `No ${findings.length > 0 ? 'other ' : ''}problems found in cluster ${clusterId}: ${size}.`]);
}

const states: Readonly<Record<ProbeResult['kind'], string>> = {
  ok: 'ok',
  unknownHost: 'unknown host',
  connectionRefused: 'connection refused',
  timeout: 'no response',
  starting: 'starting',
  otherCluster: 'another cluster',
  otherBroker: 'another broker',
  controller: 'controller listener',
  http: 'HTTP server',
  tls: 'requires TLS',
  plaintext: 'does not use TLS',
  tlsFailed: 'TLS handshake failed',
  sasl: 'requires SASL',
  authenticationFailed: 'authentication failed',
  noToken: 'no OAuth token',
  failed: 'not a Kafka broker',
};
