/** Rehearses a release: publishes the packages to Verdaccio on localhost, and installs them from there. */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { tidelogVersion } from '@tidelog/base';
import { repositoryRoot, toolPath } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { licensesFile } from '../../../../scripts/licenses.ts';
import { published } from '../../../../scripts/release/published.ts';
import { codeBlocks, runSection, runShell } from '../support/documented-commands.ts';
import { requireTools } from '../support/requirements.ts';
import { Terminal } from '../support/terminal.ts';
import { pollOptions } from '../support/timeouts.ts';

const tutorial = 'docs/start/tutorial.md';
const publish = 'node scripts/release/publish.mjs release';
const releaseTimeoutMs = 20 * 60_000;
const directory = mkdtempSync(join(tmpdir(), 'tidelog-release-'));
const [registryPort, brokerPort] = await freePorts(2);
const registry = `127.0.0.1:${registryPort}`;

/** Replaces the user's npm configuration and credentials, so that nothing can be published to a real registry. */
const environment = {
  npm_config_userconfig: join(directory, 'npmrc'),
  npm_config_registry: `http://${registry}`,
  npm_config_noproxy: '127.0.0.1',
  npm_config_cache: join(directory, 'npm-cache'),
  npm_config_audit: 'false',
  npm_config_update_notifier: 'false',
};

const emptyDirectory = (): string => mkdtempSync(join(directory, 'empty-'));
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');

afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Starts a registry that stores Tidelog's packages, and fetches all others from the user's registry. */
async function startVerdaccio(): Promise<Terminal> {
  const local = { access: '$all', publish: '$all' };
  const config = {
    listen: registry,
    storage: 'storage',
    web: { enable: false },
    uplinks: { upstream: { url: (await runShell('npm config get registry')).trim() } },
    packages: { tidelog: local, '@tidelog/*': local, '**': { access: '$all', proxy: 'upstream' } },
  };
  writeFileSync(join(directory, 'verdaccio.yaml'), JSON.stringify(config));
  // npm does not publish without a token, even if the registry requires none.
  const npmrc = `@tidelog:registry=http://${registry}\n//${registry}/:_authToken=unused\n`;
  writeFileSync(environment.npm_config_userconfig, npmrc);
  return new Terminal(`"${toolPath('verdaccio')}" --config verdaccio.yaml`, { cwd: directory });
}

/** Creates the tutorial's project with its files, and returns its directory. */
async function createTutorialProject(bootstrap: string): Promise<string> {
  const cwd = emptyDirectory();
  await runSection(tutorial, '1. Create the project', { cwd, environment });
  const files = read(repositoryRoot, tutorial).matchAll(/Save this as `(.*?)`:\n\n```js\n(.*?)```/gs);
  for (const [, file = '', code = ''] of files)
    writeFileSync(join(cwd, 'billing', file), code.replace('localhost:9092', bootstrap));
  return join(cwd, 'billing');
}

describe('the published packages', requireTools('verdaccio'), () => {
  let verdaccio: Terminal | undefined;

  beforeAll(async () => {
    verdaccio = await startVerdaccio();
    await verdaccio.waitFor(registry);
    await runShell('npm run release', { timeoutMs: releaseTimeoutMs });
    await runShell(publish, { environment });
  }, releaseTimeoutMs);
  afterAll(() => verdaccio?.pressCtrlC());

  test('publishing again skips every package', async () => {
    expect((await runShell(publish, { environment })).match(/is already published/g)).toHaveLength(published.length);
  });

  test('npx tidelog installs the command and its native libraries from an empty directory', async () => {
    const output = await runShell('npx --yes tidelog --version', { cwd: emptyDirectory(), environment });
    expect(output).toContain(tidelogVersion);
    expect(globSync('_npx/*/node_modules/{tidelog,snappy}', { cwd: environment.npm_config_cache })).toHaveLength(2);
  });

  test('the tutorial works from an empty directory', async () => {
    const bootstrap = `localhost:${brokerPort}`;
    const cwd = await createTutorialProject(bootstrap);
    const shell = { cwd, environment: { ...environment, KAFKA_BOOTSTRAP_SERVERS: bootstrap } };
    const [dev, startService = '', firstOrder = '', secondOrder = ''] = codeBlocks(tutorial, '3. Run it');

    await using cluster = new Terminal(`${dev.trim()} --port ${brokerPort}`, shell);
    await cluster.waitFor('3 brokers ready');
    await using service = new Terminal(startService, shell);
    await expect.poll(() => service.output, pollOptions).toMatch(/Created.*invoices/);
    await using reader = new Terminal(firstOrder, shell);
    await reader.waitFor('{"total":20}');
    await service.waitFor('billed order-1');
    await reader.pressCtrlC();
    await service.pressCtrlC();

    // The columns are the group, topic, partition, committed offset, end offset and lag.
    expect(await runShell(secondOrder, shell)).toMatch(/billing +orders +\d +\d +\d +1 /);
    await using restarted = new Terminal('node main.mjs', shell);
    await restarted.waitFor('billed order-2');
    await restarted.pressCtrlC();
    expect(restarted.output).toBe('billed order-2\n');
    await cluster.pressCtrlC();

    expect(await runSection(tutorial, '4. Test it', { cwd, environment })).toContain('pass 3');
  });

  test('every package has the licenses of the packages that it bundles', async () => {
    const cwd = emptyDirectory();
    const names = published.map(({ name }) => name);
    await runShell(`npm init --yes && npm install ${names.join(' ')}`, { cwd, environment });
    const checked = names.flatMap((name) => {
      const contentsOf = (pattern: string): string =>
        Array.from(globSync(join(cwd, 'node_modules', name, pattern)), (file) => read(file)).join('\n');
      const licenses = contentsOf(`**/${licensesFile}`);
      expect(licenses, name).not.toBe('');
      // esbuild leaves the paths of source files in comments and in the names of CommonJS modules.
      const bundled = [...new Set(contentsOf('**/*.js').match(/(?<=\.pnpm\/[^/]+\/node_modules\/)(@[^/]+\/)?[^/]+/g))];
      const missing = bundled.filter((library) => !licenses.includes(`=\n${library} `));
      expect(missing, name).toEqual([]);
      return bundled;
    });
    expect(checked).toEqual(expect.arrayContaining(['fastify', '@bufbuild/protobuf']));
  });
});

test('the packaged chart runs the published image of its version', requireTools('helm'), async () => {
  const commands = `
    "${repositoryRoot}/scripts/release/package-chart.sh" registry.example.com/owner/tidelog
    helm template tidelog-${tidelogVersion}.tgz`;
  const PATH = `${dirname(toolPath('helm'))}${delimiter}${process.env['PATH']}`;
  const manifests = await runShell(commands, { cwd: emptyDirectory(), environment: { PATH } });
  const images = new Set(manifests.match(/(?<= image: ").*(?=")/g));
  expect([...images]).toEqual([`registry.example.com/owner/tidelog:${tidelogVersion}`]);
});
