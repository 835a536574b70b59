/** Builds the published packages and packs each one into an npm tarball. */
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { build, type BuildOptions, type Metafile } from 'esbuild';
import { builtins, bundleCommand, oldestNode } from '../bundle.ts';
import { writeLicenses } from '../licenses.ts';
import { run } from '../portable.ts';
import { published, type Published } from './published.ts';
import { copyTypes } from './types.ts';

const root = resolve(import.meta.dirname, '../..');

interface Manifest {
  readonly version: string;
  readonly license: string;
  readonly dependencies: Readonly<Record<string, string>>;
}

/** Returns the path of each tarball, keyed by package name. `isWanted` selects packages by name. */
export async function packAll(
  destination: string,
  isWanted = (_name: string): boolean => true,
): Promise<Map<string, string>> {
  rmSync(destination, { recursive: true, force: true });
  const declarations = join(destination, 'declarations');
  const wanted = published.filter(({ name }) => isWanted(name));
  if (wanted.some(({ library }) => library !== undefined)) emitDeclarations(declarations);
  const files = new Map<string, string>();
  for (const one of wanted) {
    const staged = stagedPath(destination, one.name);
    await stage(one, staged, declarations);
    files.set(one.name, pack(staged, destination));
  }
  rmSync(declarations, { recursive: true, force: true });
  return files;
}

/** Returns the directory in which `packAll` leaves the files of a package. */
export function stagedPath(destination: string, name: string): string {
  return join(destination, name.replace('/', '-').replace('@', ''));
}

async function stage(one: Published, staged: string, declarations: string): Promise<void> {
  const source = join(root, one.directory);
  mkdirSync(staged, { recursive: true });
  // Staging may load the bundle, which must not inherit the module type of the repository's own manifest.
  writeFileSync(join(staged, 'package.json'), '{ "type": "commonjs" }');
  cpSync(join(source, 'README.md'), join(staged, 'README.md'));
  cpSync(join(root, 'LICENSE'), join(staged, 'LICENSE'));
  if (existsSync(join(source, 'bin'))) cpSync(join(source, 'bin'), join(staged, 'bin'), { recursive: true });
  const manifest = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8')) as Manifest;
  const types = one.library === undefined ? undefined : await stageLibrary(one, staged, declarations);
  if (one.library === undefined) await bundleCommand(join(staged, 'dist/bundle'));
  writeFileSync(join(staged, 'package.json'), `${JSON.stringify(manifestOf(one, manifest, types), null, 2)}\n`);
}

/** Bundles a library as CommonJS, which works with `import`, `require` and test runners such as jest. */
async function stageLibrary(
  { name, directory, library, arrange, bundle = bundleAsOneFile }: Published,
  staged: string,
  declarations: string,
): Promise<string> {
  if (library === undefined)
    throw new Error(`cannot bundle ${directory} as a library: published.ts defines no entry point for it`);
  const builds = await bundle(join(directory, library.entry), staged, {
    absWorkingDir: root,
    bundle: true,
    format: 'cjs',
    platform: 'node',
    target: `node${oldestNode.libraries}`,
    conditions: ['source'],
    // The libraries never load the HTTP endpoint or the JSON logger, so leave out their dependencies. The test kit
    // loads the AWS SDK only for an s3: URL, from the user's project.
    external: ['fastify', 'pino', 'prom-client', '@aws-sdk/client-s3'],
    plugins: [builtins],
    banner: { js: nodeVersionCheck(name) },
    // Disable native library lookup, because the user's project may contain incompatible versions.
    define: { 'import.meta.url': '"file:///"', 'import.meta.filename': '__filename' },
    // The libraries are not minified, because Node prints the source line of an uncaught error.
    legalComments: 'eof',
    logLevel: 'warning',
  });
  writeLicenses(staged, builds);
  const types = copyTypes({ declarations, entry: `${directory}/${library.types}`, to: join(staged, 'types') });
  return arrange?.(join(root, directory), staged, types) ?? types;
}

async function bundleAsOneFile(entry: string, outdir: string, options: BuildOptions): Promise<Metafile[]> {
  const { metafile } = await build({ ...options, entryPoints: { index: entry }, outdir, metafile: true });
  return [metafile];
}

/** Returns code that throws a clear error on an unsupported Node version. npm itself only prints a warning. */
function nodeVersionCheck(name: string): string {
  const [major, minor] = oldestNode.libraries.split('.');
  return `{
    const [major, minor] = process.versions.node.split('.').map(Number);
    if (major < ${major} || (major === ${major} && minor < ${minor})) {
      throw new Error('${name} needs Node ${major}.${minor} or newer; this is ' + process.version);
    }
  }`;
}

function manifestOf(one: Published, { version, license, dependencies }: Manifest, types: string | undefined): object {
  const { name, description, keywords, bin, optionalDependencies = [] } = one;
  const main = types === undefined ? {} : { main: one.main ?? './index.js', types: `./types/${types}` };
  const entry = types === undefined ? {} : { '.': { types: `./types/${types}`, default: './index.js' } };
  return {
    name,
    version,
    description,
    keywords,
    license,
    ...repositoryFields(one),
    publishConfig: { access: 'public' },
    engines: { node: `>=${one.library === undefined ? oldestNode.command : oldestNode.libraries}` },
    type: types === undefined ? 'module' : 'commonjs',
    ...main,
    ...(one.arrange === undefined && { exports: { ...entry, ...one.subpaths, './package.json': './package.json' } }),
    ...(bin !== undefined && { bin }),
    ...(optionalDependencies.length > 0 && {
      optionalDependencies: Object.fromEntries(optionalDependencies.map((library) => [library, dependencies[library]])),
    }),
  };
}

/** npm's provenance requires the manifest to name the repository that the workflow runs in. */
function repositoryFields({ directory }: Published): object {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository } = process.env;
  if (server === undefined || repository === undefined) return {};
  const url = `${server}/${repository}`;
  return {
    repository: { type: 'git', url: `git+${url}.git`, directory },
    homepage: `${url}/tree/main/${directory}#readme`,
    bugs: `${url}/issues`,
  };
}

function emitDeclarations(to: string): void {
  run('node_modules/.bin/tsc', ['-p', 'tsconfig.build.json', '--emitDeclarationOnly', '--noCheck', '--outDir', to], {
    cwd: root,
  });
}

function pack(staged: string, destination: string): string {
  const output = run('npm', ['pack', '--json', '--pack-destination', destination], { cwd: staged });
  // npm 11 prints an array, and npm 12 an object by package name.
  const [packed] = Object.values(JSON.parse(output) as Record<string, { readonly filename: string }>);
  if (packed === undefined) throw new Error(`npm pack produced no tarball in ${staged}`);
  return join(destination, packed.filename);
}
