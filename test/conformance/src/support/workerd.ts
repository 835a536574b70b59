/** Runs a Cloudflare Worker on workerd, bundled by wrangler as for a deployment. */
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { testCa } from '@tidelog/base';
import { toolPath } from '@tidelog/harness';
import { runProgram } from './run-program.ts';

const compatibilityDate = '2026-12-01';
const config = `
  using Workerd = import "/workerd/workerd.capnp";
  const config :Workerd.Config = (services = [
    (name = "main", worker = (
      modules = [(name = "worker.js", esModule = embed "worker/worker.js")],
      compatibilityDate = "${compatibilityDate}",
      compatibilityFlags = ["nodejs_compat"],
      bindings = [(name = "self", service = "main")])),
    (name = "internet", network = (allow = ["local"], tlsOptions = (trustedCertificates = [embed "ca.pem"])))]);`;

/** Runs the Worker's `test` handler, which can send requests to `env.self`. Rejects if the handler fails. */
export async function runWorkerTest(project: string, source: string): Promise<string> {
  const wrangler = join(toolPath('wrangler'), 'node_modules/wrangler/bin/wrangler.js');
  const { default: workerd } = createRequire(wrangler)('workerd') as { default: string };
  const files = { 'worker.mjs': source, 'workerd.capnp': config, 'ca.pem': testCa };
  for (const [name, contents] of Object.entries(files)) writeFileSync(join(project, name), contents);
  const compatibility = [`--compatibility-date=${compatibilityDate}`, '--compatibility-flags=nodejs_compat'];
  await runProgram({
    program: process.execPath,
    args: [wrangler, 'deploy', 'worker.mjs', '--name=test', '--dry-run', '--outdir=worker', ...compatibility],
    cwd: project,
    // Keep wrangler from sending metrics, checking for updates and writing to the user's home directory.
    environment: { HOME: project, WRANGLER_SEND_METRICS: 'false', WRANGLER_HIDE_BANNER: 'true' },
  });
  return await runProgram({ program: workerd, args: ['test', 'workerd.capnp'], cwd: project });
}
