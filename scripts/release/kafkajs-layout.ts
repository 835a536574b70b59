/**
 * Gives the published @tidelog/kafkajs the file layout of kafkajs. Tracing agents hook kafkajs's files by path, and
 * applications import some of them directly. The files that agents hook are in `packages/kafkajs/layout`. The others
 * only re-export parts of the bundle and are generated here.
 */
import { mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, posix, sep } from 'node:path';

/**
 * The directory of the code that agents hook. An agent derives a module's name from the real path of its files, and
 * pnpm stores an aliased package under its original name. Package managers own the top-level `node_modules` of a
 * package, but leave a nested one unchanged.
 */
export const hookedDirectory = 'dist/node_modules/kafkajs';

/** The value that each file under `src/` exports. `api` and `internals` are the exports of `src/published.ts`. */
const reexports: Readonly<Record<string, string>> = {
  'errors.js': `{
  ...Object.fromEntries(Object.entries(api).filter(([name]) => name.startsWith('KafkaJS'))),
  isKafkaJSError: internals.isKafkaJSError,
  isRebalancing: internals.isRebalancing,
}`,
  'protocol/error.js': `{
  errorCodes: internals.listErrorCodes(),
  createErrorFromCode: internals.createErrorFromCode,
  failIfVersionNotSupported: internals.failIfVersionNotSupported,
  failure: internals.failure,
  staleMetadata: internals.staleMetadata,
}`,
  'loggers/index.js': `{
  LEVELS: api.logLevel,
  createLogger: ({ level, logCreator } = {}) => internals.createLogger({ logLevel: level, logCreator }),
}`,
  'loggers/console.js': 'internals.consoleLogCreator',
  'network/socketFactory.js': 'internals.createSocketFactory',
  'consumer/assignerProtocol.js': 'api.AssignerProtocol',
  'consumer/assigners/index.js': 'api.PartitionAssigners',
  'consumer/assigners/roundRobinAssigner/index.js': 'api.PartitionAssigners.roundRobin',
  'producer/partitioners/index.js': 'api.Partitioners',
  'producer/partitioners/default/index.js': 'api.Partitioners.DefaultPartitioner',
  'producer/partitioners/default/murmur2.js': '(key) => internals.murmur2(internals.keyBytes(key))',
  'producer/partitioners/legacy/index.js': 'api.Partitioners.LegacyPartitioner',
  'producer/partitioners/legacy/murmur2.js': '(key) => internals.legacyMurmur2(internals.keyBytes(key))',
  'protocol/aclOperationTypes.js': 'api.AclOperationTypes',
  'protocol/aclPermissionTypes.js': 'api.AclPermissionTypes',
  'protocol/aclResourceTypes.js': 'api.AclResourceTypes',
  'protocol/configResourceTypes.js': 'api.ConfigResourceTypes',
  'protocol/configSource.js': 'api.ConfigSource',
  'protocol/resourcePatternTypes.js': 'api.ResourcePatternTypes',
  'protocol/message/compression/index.js': '{ Types: api.CompressionTypes, Codecs: api.CompressionCodecs }',
  'utils/sleep.js': 'internals.sleep',
  'utils/waitFor.js': 'internals.waitFor',
};

/** Rearranges a staged package. `source` is its workspace directory. Returns the entry point of its declarations. */
export function arrangeLikeKafkajs(source: string, staged: string, types: string): string {
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(staged, path)), { recursive: true });
    writeFileSync(join(staged, path), text);
  };
  const requireFrom = (file: string, hooked: string): string =>
    `require('./${posix.relative(posix.dirname(file), `${hookedDirectory}/${hooked}`)}')`;
  const writeHooked = (file: string, text: string): void => {
    write(`${hookedDirectory}/${file}`, text);
    write(file, `module.exports = ${requireFrom(file, file)};\n`);
  };
  const { name, version } = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8')) as Record<string, unknown>;
  const entry = { main: 'index.js', types: posix.relative(hookedDirectory, 'types/index.d.ts') };
  write(`${hookedDirectory}/package.json`, JSON.stringify({ name, version, type: 'commonjs', ...entry }));
  const bundle = join(staged, hookedDirectory, 'bundle.js');
  renameSync(join(staged, 'index.js'), bundle);
  const layout = join(source, 'layout');
  for (const file of readdirSync(layout, { recursive: true, encoding: 'utf8' })) {
    const path = `src/${file.replaceAll(sep, '/').replace(/cjs$/, 'js')}`;
    if (file.endsWith('.cjs')) writeHooked(path, readFileSync(join(layout, file), 'utf8'));
  }
  for (const [file, value] of Object.entries(reexports)) {
    const path = `src/${file}`;
    write(path, `const { api, internals } = ${requireFrom(path, 'bundle.js')};\n\nmodule.exports = ${value};\n`);
  }
  writeHooked('index.js', indexOf(createRequire(bundle)(bundle).api));
  const enums = join('types', dirname(types), 'enums.d.ts');
  write(enums, asEnums(readFileSync(join(staged, enums), 'utf8')));
  write('types/index.d.ts', `export * from './${types.replace(/\.d\.ts$/, '.js')}';\n`);
  return 'index.d.ts';
}

/** Returns the main file. Its exports are writable for `jest.spyOn`, and listed by name for ES module imports. */
function indexOf(api: object): string {
  const names = Object.keys(api).filter((name) => name !== 'Kafka');
  return [
    `const Kafka = require('./src/index.js');`,
    `const { ${names.join(', ')} } = require('./bundle.js').api;`,
    `module.exports = { Kafka, ${names.join(', ')} };\n`,
  ].join('\n');
}

/**
 * Declares the constant objects of `enums.ts` as enums, which the sources cannot contain because Node runs them without
 * a compiler. Programs depend on the difference: an enum accepts any `number`, and its members are also types.
 */
function asEnums(declarations: string): string {
  const pair = /export declare const (\w+): \{([^}]*)\};\s*export type \1 = .*;/g;
  return declarations.replaceAll(pair, (_, name: string, members: string) => {
    return `export declare enum ${name} {${members.replaceAll(/readonly (\w+): (\d+);/g, '$1 = $2,')}}`;
  });
}
