/**
 * `tidelog doctor`: diagnoses why clients cannot use a cluster and suggests fixes. Exits with 1 if it finds an error.
 */
import { counted } from '@tidelog/core';
import { addressText, diagnose, type ProbeResult, type Examination, type Diagnosis } from '@tidelog/operations';
import type { Command } from 'commander';
import { examine } from '../doctor/examine.ts';
import { withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson, printTable } from '../support/output.ts';

const examples = `
The command connects like a client: first to the bootstrap servers, then to every address that the brokers advertise.
Run it on the machine or in the container where the failing client runs.

Example:
  tidelog doctor --bootstrap-server kafka:9092`;

export function addDoctor(program: Command): void {
  withCommonOptions(program.command('doctor').description('diagnose connectivity and cluster health problems'))
    .addHelpText('after', examples)
    .action(async (flags: CommonFlags) => {
      const examination = await examine(flags);
      const findings = diagnose(examination);
      if (flags.json === true) printJson({ ...examination, settings: undefined, findings });
      else print(examination, findings);
      if (findings.some(({ severity }) => severity === 'error')) process.exitCode = 1;
    });
}

function print({ bootstrap, brokers, clusterId, partitions }: Examination, findings: readonly Diagnosis[]): void {
  const rows = [
    ...bootstrap.map(({ address, probe }) => ({ node: 'bootstrap', address, state: stateOf(probe) })),
    ...brokers.map(({ id, address, probe, isFenced }) => {
      return { node: `broker ${id}`, address, state: isFenced ? 'fenced' : stateOf(probe) };
    }),
  ];
  printTable(rows, [
    { title: 'NODE', value: ({ node }) => node },
    { title: 'ADDRESS', value: ({ address }) => addressText(address) },
    { title: 'STATE', value: ({ state }) => state },
  ]);
  for (const { severity, problem, remedy } of findings) {
    console.log(`\n${severity === 'error' ? 'Error' : 'Warning'}: ${problem}\n  ${remedy}`);
  }
  if (findings.length > 0) return;
  const size = `${counted(brokers.length, 'broker')}, ${counted(partitions.all, 'partition')}`;
  console.log(`\nNo problems found in cluster ${clusterId}: ${size}.`);
}

const states: Readonly<Record<ProbeResult['kind'], string>> = {
  ok: 'ok',
  unknownHost: 'unknown host',
  connectionRefused: 'connection refused',
  timeout: 'no response',
  controller: 'controller listener',
  http: 'HTTP server',
  tls: 'requires TLS',
  sasl: 'requires SASL',
  authenticationFailed: 'authentication failed',
  failed: 'not a Kafka broker',
};

const stateOf = ({ kind }: ProbeResult): string => states[kind];
