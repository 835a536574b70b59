/**
 * The entry point of `npm run explore -- simulate`. On the first failure it prints the seed, the violated invariant and
 * the replay command, and exits with code 1. One seed in 20 runs twice to check determinism. See `--help` for examples.
 */
import { must } from '@tidelog/base';
import { readFlags } from '@tidelog/harness';
import { withAllFeatures, type ClusterSettings } from './cluster/settings.ts';
import type { LogLine } from './cluster/sim-cluster.ts';
import type { Fault } from './faults/fault.ts';
import { allFaults } from './faults/nemesis.ts';
import { describeAvailability } from './liveness/liveness-check.ts';
import { directedRun, livenessScenarios, permanentFaults, type LivenessScenario } from './liveness/partial-faults.ts';
import { mirrorMutations } from './mirror/mirror-mutations.ts';
import { runMirrorSeed } from './mirror/run-mirror-seed.ts';
import { updateMutationSeeds, type SearchedMutation } from './mutations/mutation-search.ts';
import { mutations as otherMutations, testedMutations } from './mutations/mutations.ts';
import { rerun, runSeed, type RunResult } from './run-seed.ts';
import { runIncidents } from './tiering/incidents/run-incidents.ts';
import { tieringMutations } from './tiering/tiering-mutations.ts';

const mutations = [...otherMutations, ...tieringMutations, ...mirrorMutations];

const flags = readFlags(help(), {
  seed: { type: 'string' },
  seeds: { type: 'string' },
  minutes: { type: 'string' },
  twice: { type: 'boolean', default: false },
  verbose: { type: 'boolean', default: false },
  debug: { type: 'boolean', default: false },
  all: { type: 'boolean', default: false },
  hosts: { type: 'boolean', default: false },
  incidents: { type: 'boolean', default: false },
  mirror: { type: 'boolean', default: false },
  ordinary: { type: 'boolean', default: false },
  keep: { type: 'boolean', default: false },
  mutation: { type: 'string' },
  'update-mutation-seeds': { type: 'boolean', default: false },
  liveness: { type: 'string' },
  faults: { type: 'string' },
  'fault-seconds': { type: 'string' },
  settings: { type: 'string' },
});

/** Seeds that are a multiple of this number run twice, and their trace hashes must be equal. */
const determinismInterval = 20;
/** Ordinary seeds that are a multiple of this number have hosts. */
const hostsInterval = 7;

if (flags['update-mutation-seeds']) await updateMutationSeeds([...testedMutations, ...mirrorMutations]);
else process.exitCode = await main();

async function main(): Promise<number> {
  const first = flags.seed === undefined ? freshSeed() : Number(flags.seed);
  const count = flags.minutes === undefined ? Number(flags.seeds ?? 1) : Infinity;
  const endsAt = performance.now() + Number(flags.minutes ?? Infinity) * 60_000;
  const totals = { seeds: 0, failed: 0, virtualMs: 0, realMs: 0, acknowledged: 0, eligible: 0, lastKnown: 0 };
  const exemptions = new Map<string, number>();
  for (const { seed, liveness } of runs(first, count)) {
    if (performance.now() >= endsAt) break;
    const result = await run(seed, liveness);
    for (const [name, uses] of result.exemptions) exemptions.set(name, (exemptions.get(name) ?? 0) + uses);
    totals.seeds++;
    totals.virtualMs += result.virtualMs;
    totals.realMs += result.realMs;
    totals.acknowledged += result.acknowledged;
    if (result.elections.eligible > 0) totals.eligible++;
    if (result.elections.lastKnown > 0) totals.lastKnown++;
    report(result, liveness);
    if (result.violation === undefined) continue;
    totals.failed++;
    if (!flags.keep) break;
  }
  console.log(`exemptions in all seeds: ${listOf(exemptions)}`);
  const hours = totals.virtualMs / 3_600_000;
  console.log(
    `simulate: ${totals.seeds} seeds, ${totals.failed} failed, ${hours.toFixed(2)} virtual hours, ` +
      `${(totals.virtualMs / totals.realMs).toFixed(0)} virtual seconds per second, ${totals.acknowledged} records; ` +
      `${totals.eligible} seeds elected from the ELR, ${totals.lastKnown} the last known leader`,
  );
  return totals.failed > 0 ? 1 : 0;
}

/** Yields each seed once for every scenario that `--liveness` selects, or once without that option. */
function* runs(first: number, count: number): Generator<{ seed: number; liveness: LivenessScenario | undefined }> {
  for (let seed = first; seed < first + count; seed++) {
    const scenarios = flags.liveness === undefined ? [undefined] : scenariosOf(flags.liveness, seed);
    for (const liveness of scenarios) yield { seed, liveness };
  }
}

async function run(seed: number, liveness: LivenessScenario | undefined): Promise<RunResult> {
  const named = mutationOf(flags.mutation);
  const mutation = named !== undefined && flags.ordinary ? { apply: named.apply } : named;
  const options =
    liveness === undefined || flags.ordinary
      ? { seed, mutation, liveness, faults: faultsOf(flags.faults), faultMs: faultMs(), settings: settings(seed) }
      : { seed, mutation, ...directedRun(liveness, settings(seed)) };
  const runWithoutIncidents = flags.mirror ? runMirrorSeed : (named?.run ?? runSeed);
  const simulate = flags.incidents ? runIncidents : runWithoutIncidents;
  const result = await simulate({ ...options, onLine: flags.verbose || flags.debug ? print : undefined });
  const runsTwice = flags.twice || seed % determinismInterval === 0;
  if (!runsTwice || result.violation !== undefined) return result;
  const again = await rerun(() => simulate(options));
  if (again.traceHash === result.traceHash) return result;
  const [one, other] = [result, again].map(({ traceHash, events }) => `${traceHash} after ${events} events`);
  const message = `two runs of the seed produced different traces: ${one}, ${other}`;
  return { ...result, violation: new Error(message) };
}

function settings(seed: number): Partial<ClusterSettings> {
  const isSpecial = flags.all || flags.incidents || flags.mirror || (flags.mutation ?? flags.liveness) !== undefined;
  const hosts = flags.hosts || (!isSpecial && seed % hostsInterval === 0);
  const { brokers, racks, ...features } = withAllFeatures;
  const all = hosts ? features : { ...features, brokers, racks };
  return { hosts, ...(flags.all && all), ...(JSON.parse(flags.settings ?? '{}') as Partial<ClusterSettings>) };
}

function faultMs(): number | undefined {
  return flags['fault-seconds'] === undefined ? undefined : Number(flags['fault-seconds']) * 1000;
}

function faultsOf(names: string | undefined): readonly Fault[] | undefined {
  if (names === undefined) return undefined;
  return names.split(',').map((name) => {
    const found = allFaults.find((fault) => fault.name === name.trim());
    if (found === undefined)
      throw new Error(`unknown fault "${name}"; expected one of: ${allFaults.map((f) => f.name).join(', ')}`);
    return found;
  });
}

function scenariosOf(text: string, seed: number): LivenessScenario[] {
  if (text === 'any') return [must(permanentFaults[seed % permanentFaults.length])];
  const found = livenessScenarios.filter(({ name }) => text === 'all' || name.includes(text));
  if (found.length > 0) return found;
  throw new Error(`unknown scenario "${text}"; expected part of: ${livenessScenarios.map((s) => s.name).join('; ')}`);
}

function mutationOf(name: string | undefined): SearchedMutation | undefined {
  if (name === undefined) return undefined;
  const found = mutations.find((mutation) => mutation.name.includes(name));
  if (found === undefined)
    throw new Error(`unknown mutation "${name}"; expected one of: ${mutations.map((m) => m.name).join(', ')}`);
  return found;
}

function listOf(counts: ReadonlyMap<string, number>): string {
  return [...counts].map(([name, count]) => `${name} ${count}`).join(', ') || 'none';
}

function report(result: RunResult, liveness: LivenessScenario | undefined): void {
  const { seed, violation, state, traceHash, virtualMs, realMs, acknowledged, injected, exemptions } = result;
  const speed = (virtualMs / realMs).toFixed(0);
  const faults = listOf(injected);
  if (result.availability !== undefined) console.log(describeAvailability(result.availability));
  if (violation === undefined) {
    const seconds = (virtualMs / 1000).toFixed(0);
    console.log(`seed ${seed} ok ${traceHash} ${seconds} s at ${speed}/s, ${acknowledged} acknowledged; ${faults}`);
    if (exemptions.size > 0) console.log(`  exemptions: ${listOf(exemptions)}`);
    return;
  }
  const invariant = 'invariant' in violation ? String(violation.invariant) : 'determinism';
  const twice = invariant === 'determinism' ? ' --twice' : '';
  const switches = (['all', 'hosts', 'ordinary', 'incidents', 'mirror'] as const).map((name) =>
    flags[name] ? ` --${name}` : '',
  );
  const given = (['mutation', 'faults', 'fault-seconds', 'settings'] as const).map((name) => {
    return flags[name] === undefined ? '' : ` --${name} '${flags[name]}'`;
  });
  if (liveness !== undefined) given.push(` --liveness '${liveness.name}'`);
  console.log(
    `seed ${seed} FAILED at ${virtualMs.toFixed(1)} ms: ${invariant}\n  ${violation.message}\n${state}\n` +
      `  faults: ${faults}`,
  );
  const options = `--seed ${seed}${switches.join('')}${given.join('')}${twice} --verbose`;
  console.log(`  replay: npm run explore -- simulate ${options}`);
}

function print({ time, node, level, message, fields }: LogLine): void {
  if (level === 'debug' && !flags.debug) return;
  const who = node === 0 ? '*' : `n${node}`;
  const text = JSON.stringify(fields, (_, value: unknown) => (value instanceof Error ? value.message : value));
  console.log(`${time.toFixed(2).padStart(11)} ${who} ${level.padEnd(5)} ${message} ${text === '{}' ? '' : text}`);
}

function freshSeed(): number {
  return Math.floor(Math.random() * 0x7fff_0000);
}

function help(): string {
  return [
    'Usage: npm run explore -- simulate [options]',
    'Without options, runs one random seed.',
    '',
    '--seed 7 --verbose        run seed 7 and print the node logs (--debug adds debug lines)',
    '--seeds 50                run 50 consecutive seeds, starting at a random one',
    '--minutes 8 --keep        run seeds for 8 minutes and continue after failures',
    '--twice                   check every seed for determinism, not only one in 20',
    '--all                     enable all optional workloads and fault categories',
    '--hosts                   run six to nine brokers on three hosts in every seed, not only one in 7',
    '--incidents               lose disks, objects and topics, and recover them from the backup',
    '--mirror                  run "tidelog mirror" between clusters, with its own faults and settings',
    "--mutation 'name'         inject a known bug, which the simulator should detect",
    '  --ordinary              with the settings and faults of the seed, not those of the mutation',
    "--liveness 'name'         require progress during each permanent fault that matches, or 'all'",
    '--liveness any            the same for one permanent fault, which the seed chooses',
    '  --hosts                 with the fault on all nodes of a host',
    '  --ordinary              after the faults and with the settings of the seed, not the defaults',
    '--update-mutation-seeds   record a detecting seed for each mutation, which speeds up CI',
    '',
    'To reduce a failing run:',
    "  --faults 'kill,pause' --fault-seconds 20 --settings '{\"partitions\":1}'",
    '',
    `Faults: ${allFaults.map(({ name }) => name).join(', ')}`,
    `Liveness scenarios: ${livenessScenarios.map(({ name }) => name).join('; ')}`,
    `Mutations: ${mutations.map(({ name }) => name).join('; ')}`,
  ].join('\n');
}
