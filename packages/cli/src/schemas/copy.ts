/** `tidelog schemas copy`: copies one registry into another, using only the REST API. */
import { Readable } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import { counted, errorMessage, MultilineError } from '@tidelog/base';
import type { Schema, SchemaRegistry, SchemaRegistryError } from '@tidelog/schemas';
import { readClientConfig } from '../support/common-options.ts';
import { printFailures, printJson } from '../support/output.ts';
import { PhaseProgress } from '../support/phase-progress.ts';
import { onStopSignal } from '../support/stop-signal.ts';
import { connect, ignore, notFound } from './connection.ts';
import { guidWarnings, nameOf, planCopy, scopeName } from './core/copy-plan.ts';
import type { Contents, Step, Target, Version } from './core/copy-plan.ts';

interface CopyFlags {
  readonly from: string;
  readonly to: string;
  readonly fromConfig?: string;
  readonly toConfig?: string;
  readonly exclude?: RegExp;
  readonly dryRun?: boolean;
  readonly timeout: string;
  readonly json?: boolean;
}

export async function copy(flags: CopyFlags): Promise<void> {
  const { exclude, dryRun = false, timeout } = flags;
  const open = async (url: string, file?: string): Promise<SchemaRegistry> =>
    connect(url, { ...(file !== undefined && (await readClientConfig(file))), timeout });
  const from = await open(flags.from, flags.fromConfig);
  const to = await open(flags.to, flags.toConfig);
  using progress = new PhaseProgress();
  const versions = (await Array.fromAsync(from.allVersions())).filter(({ subject }) => !exclude?.test(subject));
  console.error(`Read ${counted(versions.length, 'version')} from the source. Comparing them with the target.`);
  const scopes = [undefined, ...new Set(versions.map(({ subject }) => subject))];
  const source = { versions, configs: await readEach(scopes, (scope) => from.getConfig(scope)) };
  const target = await readTarget(to, source);
  const { steps, conflicts, warnings } = planCopy(source, target);
  for (const warning of warnings) progress.logger.warn({}, warning);
  if (conflicts.length === 0 && !dryRun) await write(to, steps, target.modes, progress);
  const changes = steps.map(describe);
  if (flags.json === true) printJson({ dryRun, changes, conflicts, warnings });
  if (conflicts.length > 0) {
    const summary = `found ${counted(conflicts.length, 'conflict')} and wrote nothing`;
    throw new MultilineError([
      `${summary}. Resolve them, or skip their subjects with --exclude:`,
      ...conflicts.map((conflict) => `  ${conflict}`),
    ]);
  }
  if (flags.json === true) return;
  if (dryRun) for (const change of changes) console.log(change);
  if (steps.length === 0) console.log('The target is up to date.');
  else console.log(`${dryRun ? 'Would make' : 'Made'} ${counted(steps.length, 'change')} in the target.`);
}

function describe(step: Step): string {
  if (step.action === 'configure') return `configure ${scopeName(step.subject)}: ${JSON.stringify(step.config)}`;
  return `${step.action} ${nameOf(step.version)} (ID ${step.version.id})`;
}

async function readEach<Key, Value>(keys: Iterable<Key>, read: (key: Key) => Promise<Value>): Promise<Map<Key, Value>> {
  const entry = async ([key]: [Key]) => [key, await read(key)] as const;
  return new Map(
    await Readable.from(Array.from(keys, (key) => [key]))
      .map(entry, { concurrency: 16 })
      .toArray(),
  );
}

/** Returns the message of a 404 or 422 response, and throws any other error. */
function rejectionOf(error: unknown): string {
  if ([404, 422].includes((error as SchemaRegistryError).status ?? 0)) return errorMessage(error);
  throw error;
}

async function readTarget(registry: SchemaRegistry, source: Contents): Promise<Target> {
  const versions = await Array.fromAsync(registry.allVersions());
  const byId = new Map(versions.map((version) => [version.id, version]));
  const byGuid = new Map(versions.flatMap((version) => (version.guid === undefined ? [] : [[version.guid, version]])));
  // An ID can be in use even though no listed version has it.
  const unlisted = new Set(source.versions.map(({ id }) => id).filter((id) => !byId.has(id)));
  const found = await readEach(unlisted, (id) => registry.getSchema(id).catch(ignore(notFound.schema)));
  const schemas = new Map<number, Schema>(byId);
  for (const [id, schema] of found) if (schema !== undefined) schemas.set(id, schema);
  const rejections = await readEach(source.versions, async (version) => {
    const { subject, id, guid = '', references = [] } = version;
    const sameId = schemas.get(id);
    const sameGuid = byGuid.get(guid);
    if (subject.startsWith(':.')) return 'contexts are not supported';
    if (sameId !== undefined)
      return (await isSame(registry, version, sameId)) ? undefined : `ID ${id} is a different schema in the target`;
    if (sameGuid !== undefined && !(await isSame(registry, version, sameGuid)))
      return `GUID ${guid} is a different schema in the target`;
    // The target can validate a schema without storing it, unless the schema needs references.
    if (references.length > 0) return undefined;
    return await registry
      .checkCompatibility(subject, version)
      .then(() => undefined, ignore(notFound.subject))
      .catch(rejectionOf);
  });
  const scopes = [...source.configs.keys()].filter((scope) => !scope?.startsWith(':.'));
  const configs = await readEach(scopes, (scope) => registry.getConfig(scope));
  return { versions, configs, schemas, rejections, modes: await readEach(scopes, (scope) => registry.getMode(scope)) };
}

/** Registries format schemas differently, so the target decides whether two different texts are the same schema. */
async function isSame(target: SchemaRegistry, version: Version, own: Schema & { subject?: string }): Promise<boolean> {
  const restOf = (one: Schema) => [one.schemaType, one.references ?? [], one.metadata ?? {}, one.ruleSet ?? {}];
  if (!isDeepStrictEqual(restOf(version), restOf(own))) return false;
  if (version.schema === own.schema || own.subject === undefined) return version.schema === own.schema;
  const match = await target.lookup(own.subject, version, { deleted: true }).catch(rejectionOf);
  return typeof match !== 'string' && match.schema === own.schema;
}

/**
 * Puts only the affected subjects into IMPORT mode. A subject that already has this mode was left behind by a killed
 * run, so it inherits the global mode afterward. No run therefore depends on a record of an earlier one.
 */
async function write(target: SchemaRegistry, steps: readonly Step[], modes: Target['modes'], progress: PhaseProgress) {
  const importing = new Set([...modes.keys()].filter((scope) => scope !== undefined && modes.get(scope) === 'IMPORT'));
  let isStopped = false;
  using _ = onStopSignal(() => (isStopped = true));
  try {
    for (const [index, step] of steps.entries()) {
      if (isStopped) throw new Error('the copy was interrupted; run the command again to continue');
      if (step.action === 'import' && !importing.has(step.subject)) {
        importing.add(step.subject);
        await target.setMode(step.subject, 'IMPORT', { force: true });
      }
      const warnings = await apply(target, step).catch((cause: unknown) => {
        throw new Error(`cannot ${describe(step)}: ${errorMessage(cause)}`, { cause });
      });
      for (const warning of warnings) progress.logger.warn({}, warning);
      progress.report('Changes', index + 1, steps.length);
    }
  } finally {
    await readEach(importing as Set<string>, (subject) => {
      const before = modes.get(subject) ?? 'IMPORT';
      const restored = before === 'IMPORT' ? target.deleteMode(subject) : target.setMode(subject, before);
      return restored.catch(ignore(notFound.subject, notFound.mode)).catch((error: unknown) => {
        const text = `subject ${subject} may still be in IMPORT mode; run the command again to restore it`;
        printFailures([new Error(`${text}. ${errorMessage(error)}`)]);
      });
    });
  }
}

/** Runs one step, and returns its warnings. */
async function apply(target: SchemaRegistry, step: Step): Promise<string[]> {
  if (step.action === 'configure') return target.setConfig(step.subject, step.config).then(() => []);
  const { subject, version, id, guid } = step.version;
  if (step.action === 'delete') return target.deleteVersion(subject, version).then(() => []);
  await target.register(subject, step.version, { id, version, guid });
  const stored = await target.getVersion(subject, version);
  if (stored.id !== id) throw new Error(`the target assigned ID ${stored.id} instead`);
  return guidWarnings(step.version, stored);
}
