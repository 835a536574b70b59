/**
 * Bundles the test kit, which every test file loads again. Like the command, it consists of a small entry point and
 * scripts that load on demand with a code cache. See "Code cache" in docs/design/process.md.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type BuildOptions, type Metafile } from 'esbuild';
import { externalLoader, workerEntryPoints } from '../bundle.ts';
import { chunkToScript } from '../chunk-to-script.ts';

/** In jest's sandbox, each use of a global calls an interceptor, so each script reads the common ones only once. */
const globals = 'Array,BigInt,Buffer,Error,JSON,Map,Math,Number,Object,Promise,Set,String,Symbol,Uint8Array';

/** Writes index.js, command.js and lib/ into `staged`. `options` are those of a library that is one CommonJS file. */
export async function bundleTestKit(entry: string, staged: string, options: BuildOptions): Promise<Metafile[]> {
  const outdir = join(staged, 'lib');
  const workers = await build({ ...options, entryPoints: workerEntryPoints, outdir, metafile: true });
  const { outputFiles, metafile } = await build({
    ...options,
    entryPoints: { 'test-kit': entry },
    outdir,
    write: false,
    metafile: true,
    format: 'esm',
    splitting: true,
    plugins: [externalLoader],
    banner: {},
    minifyWhitespace: true,
    // Node prints the source line of an uncaught error.
    lineLimit: 200,
  });
  for (const { path, text } of outputFiles) writeFileSync(path, asScriptAndModule(chunkToScript(path, text)));
  const names = Object.entries(metafile.outputs).flatMap(([path, { exports }]) =>
    path.endsWith('/test-kit.js') ? exports : [],
  );
  const loaders = { 'index.js': names.filter((name) => name !== 'main'), 'command.js': ['main'] };
  const built = Object.entries(loaders).map(async ([file, exported]) => {
    const contents = `
      import { pathToFileURL } from 'node:url';
      import { runScript } from '../../packages/base/src/node/node-script-loader.ts';
      const script = pathToFileURL(__dirname + '/lib/test-kit.js');
      export const { ${exported.join()} } = runScript(script, 'testing', require);`;
    const stdin = { contents, resolveDir: import.meta.dirname };
    return (await build({ ...options, stdin, outfile: join(staged, file), metafile: true })).metafile;
  });
  return [workers.metafile, metafile, ...(await Promise.all(built))];
}

/** Returns code that has the value of `expression` as a script, and exports that value as a CommonJS module. */
function asScriptAndModule(expression: string): string {
  return `{const{${globals}}=globalThis;(this===globalThis?{}:module).exports=${expression}}`;
}
