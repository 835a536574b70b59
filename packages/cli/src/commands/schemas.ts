/** `tidelog schemas`: manages Tidelog's schema registry, or any other with Confluent's REST API. */
import { readTextFile } from '@tidelog/base/text-file';
import { extname } from 'node:path';
import { counted } from '@tidelog/base';
import { parseName } from '@tidelog/base/typed-input';
import type { CompatibilityLevel, RegistryMode, Schema, SchemaRegistry, SchemaType } from '@tidelog/schemas';
import { InvalidArgumentError, Option, type Command } from 'commander';
import { ignore, notFound, registryOf, withRegistryOption, type RegistryFlags } from '../schemas/connection.ts';
import { copy } from '../schemas/copy.ts';
import { collect, wholeNumber, withCommonOptions } from '../support/common-options.ts';
import { printLines } from '../support/escaped-console.ts';
import { examples } from '../support/help-examples.ts';
import { printDone, printJson, printNames, printTable } from '../support/output.ts';
import { milliseconds } from '../support/units.ts';

interface Flags extends RegistryFlags {
  readonly deleted?: boolean;
  readonly id?: string;
  readonly permanent?: boolean;
  readonly type?: Lowercase<SchemaType>;
  readonly reference: readonly string[];
  readonly normalize?: boolean;
  readonly compatibility?: CompatibilityLevel;
  readonly compatibilityPolicy?: 'STRICT' | 'LENIENT';
  readonly mode?: RegistryMode;
  readonly reset?: boolean;
}

const typeOfExtension: Record<string, Flags['type']> = { '.avsc': 'avro', '.proto': 'protobuf', '.json': 'json' };
const levels = ['BACKWARD', 'FORWARD', 'FULL'].flatMap((level) => [level, `${level}_TRANSITIVE`]).concat('NONE');
const cannotCheck = 2;

export function addSchemas(program: Command): void {
  const schemas = program.command('schemas').description('manage the schemas in the schema registry');
  const add = (usage: string, description: string, ...lines: string[]): Command =>
    schemas
      .command(usage)
      .description(description)
      .addHelpText('after', examples(...lines.map((line) => `schemas ${line}`)));
  const connected = (command: Command): Command => withRegistryOption(withCommonOptions(command));
  connected(add('list [subject]', 'list the subjects, or the versions of a subject', 'list', 'list orders-value'))
    .option('--deleted', 'include soft-deleted subjects and versions')
    .action(list);
  connected(add('get [subject]', 'print a schema', 'get orders-value > order.avsc', 'get orders-value 2', 'get --id 7'))
    .argument('[version]', 'version (default: the latest)', wholeNumber)
    .option('--id <id>', 'schema ID, instead of a subject', wholeNumber)
    .option('--deleted', 'also find a soft-deleted version')
    .action(get);
  const registering = ['register orders-value order.avsc', 'register bills-value bill.proto -r money.proto=money:1'];
  withSchemaFile(connected(add('register', 'add a schema to a subject', ...registering))).action(register);
  const checking = add('check', 'check whether a schema is compatible with a subject', 'check orders-value order.avsc')
    .addHelpText('after', '\nExits with 0 if it is compatible, 1 if it is not, and 2 if it could not be checked.')
    // Every failure before the verdict, even a usage error, must be distinguishable from an incompatibility.
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : cannotCheck))
    .hook('preAction', () => void (process.exitCode = cannotCheck));
  withSchemaFile(connected(checking)).action(check);
  connected(add('delete <subject>', 'soft delete a subject or a version', 'delete orders-value 2'))
    .argument('[version]', 'version (default: all)', wholeNumber)
    .option('--permanent', 'hard delete what is already soft deleted; its records may become unreadable')
    .action(remove);
  const configuring = ['config orders-value --compatibility FULL', 'config --mode READONLY'];
  connected(
    add('config [subject]', 'show or change the settings and mode of a subject or the registry', ...configuring),
  )
    .addOption(new Option('--compatibility <level>', 'compatibility level').choices(levels))
    .addOption(new Option('--compatibility-policy <policy>', 'policy for JSON Schema').choices(['STRICT', 'LENIENT']))
    .addOption(new Option('--mode <mode>', 'mode').choices(['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT']))
    .addOption(
      new Option('--reset', "remove the subject's own settings and mode").conflicts([
        'compatibility',
        'compatibilityPolicy',
        'mode',
      ]),
    )
    .action(config);
  add('copy', 'copy schemas to another registry, with their IDs', 'copy --from http://old:8081 --to http://new:8081')
    .requiredOption('--from <url,...>', 'source registry')
    .requiredOption('--to <url,...>', 'target registry')
    .option('--from-config <file>', 'client properties file with the credentials and CA of the source')
    .option('--to-config <file>', 'client properties file with the credentials and CA of the target')
    .option('--exclude <regex>', 'skip the subjects whose whole name matches', wholeNamePattern)
    .option('--dry-run', 'print the changes and conflicts without writing')
    .option('--timeout <ms>', 'request timeout, in milliseconds or as a duration such as 5s', milliseconds, '30000')
    .option('--json', 'print the output as JSON')
    .action(copy);
}

function wholeNamePattern(text: string): RegExp {
  try {
    return new RegExp(`^(?:${text})$`);
  } catch {
    throw new InvalidArgumentError('Expected a regular expression.');
  }
}

function withSchemaFile(command: Command): Command {
  return command
    .argument('<subject>', 'subject, such as orders-value for the values of the topic orders')
    .argument('<file>', 'schema file')
    .addOption(new Option('--type <type>', 'format (default: by extension)').choices(['avro', 'protobuf', 'json']))
    .option('-r, --reference <name=subject[:version]>', 'schema that the file refers to (repeatable)', collect, [])
    .option('--normalize', 'normalize the schema first');
}

/** Avro and Protobuf schemas may have comments as in C. */
function withoutComments(schema: string): string {
  const stringsAndComments = /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|(\/\/[^\r\n]*|\/\*.*?\*\/)/gs;
  return schema.replaceAll(stringsAndComments, (whole, comment?: string) => comment?.replaceAll(/./g, '') ?? whole);
}

async function readSchema(registry: SchemaRegistry, file: string, flags: Flags): Promise<Schema> {
  const type = flags.type ?? typeOfExtension[extname(file).toLowerCase()];
  if (type === undefined) throw new Error(`unknown format of ${file}: expected .avsc, .proto or .json, or use --type`);
  const schema = readTextFile(file, type.toUpperCase() === 'JSON' ? {} : { withoutComments });
  const references = await Array.fromAsync(flags.reference, async (text) => {
    const [, name = '', subject, version] = /^(.+?)=(.+?)(?::(\d+))?$/.exec(text) ?? [];
    if (subject === undefined) throw new Error(`invalid --reference "${text}": expected name=subject[:version]`);
    return { name, subject, version: Number(version ?? (await registry.getVersion(subject)).version) };
  });
  return { schemaType: type.toUpperCase() as SchemaType, schema, references };
}

async function list(subject: string | undefined, flags: Flags): Promise<void> {
  const { deleted, json } = flags;
  const registry = await registryOf(flags);
  if (subject === undefined) {
    const names = (await registry.listSubjects({ deleted })).toSorted();
    return json === true ? printJson(names) : printNames(names, 'No subjects found.');
  }
  const numbers = await registry.listVersions(subject, { deleted });
  const live = new Set(deleted ? await registry.listVersions(subject).catch(ignore(notFound.subject)) : numbers);
  const versions = await Array.fromAsync(numbers, async (number) => {
    return { ...(await registry.getVersion(subject, number, { deleted })), deleted: !live.has(number) };
  });
  if (json === true) return printJson(versions);
  printTable(versions, [
    { title: 'VERSION', value: (one) => (one.deleted ? `${one.version} (deleted)` : one.version) },
    { title: 'ID', value: ({ id }) => id },
    { title: 'TYPE', value: ({ schemaType }) => schemaType },
  ]);
}

async function get(subject: string | undefined, version: string | undefined, flags: Flags): Promise<void> {
  const { id, deleted, json } = flags;
  if ((subject === undefined) === (id === undefined)) throw new Error('specify either a subject or --id <id>');
  const registry = await registryOf(flags);
  const found = await (subject === undefined
    ? registry.getSchema(Number(id))
    : registry.getVersion(subject, version === undefined ? 'latest' : Number(version), { deleted }));
  if (json === true) printJson(found);
  else printLines(found.schema.trimEnd().split('\n'));
}

async function register(subject: string, file: string, flags: Flags): Promise<void> {
  parseName(subject);
  const registry = await registryOf(flags);
  const schema = await readSchema(registry, file, flags);
  const options = { normalize: flags.normalize };
  const id = await registry.register(subject, schema, options);
  const { version } = await registry.lookup(subject, schema, options);
  if (flags.json === true) printJson({ subject, version, id });
  else console.log(`${file} is version ${version} of subject ${subject}, with ID ${id}.`);
}

async function check(subject: string, file: string, flags: Flags): Promise<void> {
  const registry = await registryOf(flags);
  const schema = await readSchema(registry, file, flags);
  const isNewSubject = (await registry.listVersions(subject).catch(ignore(notFound.subject))) === undefined;
  // The request also validates the schema of a new subject. Some registries reject it for such a subject.
  const verdict = registry.checkCompatibility(subject, schema, { normalize: flags.normalize });
  const { isCompatible = true, messages = [] } =
    (await (isNewSubject ? verdict.catch(ignore(notFound.subject)) : verdict)) ?? {};
  process.exitCode = isCompatible ? 0 : 1;
  if (flags.json === true) printJson({ subject, isCompatible, isNewSubject, messages });
  else if (!isCompatible)
    printLines([`${file} is incompatible with subject ${subject}:`, ...messages.map((text) => `  ${text}`)]);
  else if (isNewSubject) console.log(`Subject ${subject} is new, so ${file} has no version to be compatible with.`);
  else console.log(`${file} is compatible with subject ${subject}.`);
}

async function remove(subject: string, version: string | undefined, flags: Flags): Promise<void> {
  const { permanent } = flags;
  const registry = await registryOf(flags);
  const done = permanent === true ? 'Permanently deleted' : 'Soft deleted';
  if (version === undefined) {
    const { length } = await registry.deleteSubject(subject, { permanent });
    return printDone(`${done} subject ${subject} with ${counted(length, 'version')}.`, flags);
  }
  await registry.deleteVersion(subject, Number(version), { permanent });
  printDone(`${done} version ${version} of subject ${subject}.`, flags);
}

async function config(subject: string | undefined, flags: Flags): Promise<void> {
  const { compatibility, compatibilityPolicy, mode } = flags;
  const registry = await registryOf(flags);
  if (flags.reset === true) {
    if (subject === undefined) throw new Error('--reset requires a subject');
    if ((await registry.getMode(subject)) !== undefined) await registry.deleteMode(subject);
    if ((await registry.getConfig(subject)) !== undefined) await registry.deleteConfig(subject);
  }
  // A read-only mode rejects changes to the settings, so it is set last.
  const isReadOnly = mode?.startsWith('READONLY') === true;
  if (mode !== undefined && !isReadOnly) await registry.setMode(subject, mode);
  const changes = { ...(compatibility && { compatibility }), ...(compatibilityPolicy && { compatibilityPolicy }) };
  if (Object.keys(changes).length > 0) await registry.setConfig(subject, changes);
  if (mode !== undefined && isReadOnly) await registry.setMode(subject, mode);
  const settings = new Map<string, { value: unknown; source: string }>();
  for (const scope of new Set([undefined, subject])) {
    for (const [name, value] of Object.entries({
      ...(await registry.getConfig(scope)),
      mode: await registry.getMode(scope),
    })) {
      const isOverridden = settings.get(name)?.value === 'READONLY_OVERRIDE';
      if (value !== undefined && !isOverridden)
        settings.set(name, { value, source: scope === undefined ? 'global' : 'subject' });
    }
  }
  if (flags.json === true)
    return printJson(Object.fromEntries([...settings].map(([name, { value }]) => [name, value])));
  printTable(
    [...settings],
    [
      { title: 'SETTING', value: ([name]) => name },
      { title: 'VALUE', value: ([, { value }]) => (typeof value === 'string' ? value : JSON.stringify(value)) },
      { title: 'SOURCE', value: ([, { source }]) => source },
    ],
  );
}
