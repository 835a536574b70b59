/** `tidelog doctor`: why clients cannot use a cluster, and what to change. Exits with 1 when something is wrong. */
import { counted } from '@tidelog/core';
import { addressText, diagnose, type Answer, type Examination, type Diagnosis } from '@tidelog/operations';
import type { Command } from 'commander';
import { examine } from '../doctor/examine.ts';
import { withCommonOptions, type CommonFlags } from '../support/common-options.ts';
import { printJson, printTable } from '../support/output.ts';

const examples = `
It connects as a client does: to the bootstrap servers, and from there to every address that the brokers tell clients
to use. Run it where the client runs that does not work.

Example:
  tidelog doctor --bootstrap-server kafka:9092`;

export function addDoctor(program: Command): void {
  withCommonOptions(program.command('doctor').description('find out why clients cannot use the cluster'))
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
    ...bootstrap.map(({ address, answer }) => ({ who: 'bootstrap', address, state: stateOf(answer) })),
    ...brokers.map(({ id, address, answer, isFenced }) => {
      return { who: `broker ${id}`, address, state: isFenced ? 'fenced' : stateOf(answer) };
    }),
  ];
  printTable(rows, [
    { title: 'WHO', value: ({ who }) => who },
    { title: 'ADDRESS', value: ({ address }) => addressText(address) },
    { title: 'STATE', value: ({ state }) => state },
  ]);
  for (const { severity, problem, remedy } of findings) {
    console.log(`\n${severity === 'error' ? 'Wrong' : 'Look at'}: ${problem}\n  ${remedy}`);
  }
  if (findings.length > 0) return;
  const size = `${counted(brokers.length, 'broker')}, ${counted(partitions.all, 'partition')}`;
  console.log(`\nAll is well with cluster ${clusterId}: ${size}.`);
}

const states: Readonly<Record<Answer['kind'], string>> = {
  serves: 'answers',
  unknownHost: 'unknown host',
  rejected: 'rejects connections',
  silent: 'does not answer',
  controller: 'a controller',
  http: 'speaks HTTP',
  tls: 'speaks TLS',
  sasl: 'asks for SASL',
  rejectsLogin: 'rejects this login',
  failed: 'no broker',
};

const stateOf = ({ kind }: Answer): string => states[kind];
