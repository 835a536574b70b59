/** A release of the Helm chart in a temporary namespace of the current kubectl context. */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { must } from '@tidelog/base';
import { repositoryRoot, toolPath } from '@tidelog/harness';
import { expect, type TestOptions } from 'vitest';
import { parse, stringify } from 'yaml';
import { runShell, sectionBlocks, type Placeholders } from '../documented-commands.ts';
import { requireThat, requireTools } from '../requirements.ts';
import { waitTimeoutMs } from '../timeouts.ts';

type Values = Readonly<Record<string, unknown>>;

interface FollowOptions {
  /** The index of the only code block to follow. */
  readonly block?: number;
  readonly placeholders?: Placeholders;
}

const chart = 'deploy/helm/tidelog';
const timeoutMs = 3_600_000;

export const image: string = process.env['TIDELOG_KUBERNETES_IMAGE'] ?? '';

export const requireKubernetes: TestOptions = {
  timeout: timeoutMs,
  ...requireTools('helm'),
  ...requireThat(image !== '', 'set TIDELOG_KUBERNETES_IMAGE; see "Kubernetes tests" in TESTING.md'),
};

/** Returns the Helm values that select an image. */
export function imageValues(reference: string): Values {
  const [, repository, tag] = must(/^(.*):(.*)$/.exec(reference));
  return { image: { repository, tag } };
}

/** Polls slowly, because each attempt starts a process. */
export const poll = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: waitTimeoutMs, interval: 1000 });

export class KubernetesRelease implements AsyncDisposable {
  readonly namespace: string = `tidelog-test-${randomUUID().slice(0, 8)}`;
  /** The working directory of all commands. */
  readonly directory: string = mkdtempSync(join(tmpdir(), 'tidelog-kubernetes-'));
  #values: Values = {};

  /** `values` are added to `values.yaml`, along with the image and requests that fit five pods on a small machine. */
  constructor(values: Values = {}) {
    this.set({ ...imageValues(image), resources: { requests: { cpu: '250m', memory: '256Mi' } } });
    this.set(values);
  }

  /** Edits `values.yaml`. */
  set(changes: Values): void {
    this.#values = merged(this.#values, changes);
    writeFileSync(join(this.directory, 'values.yaml'), stringify(this.#values));
  }

  /** Runs commands that are written for the namespace and chart path of the chart's guide. */
  shell(commands: string, placeholders: Placeholders = {}): Promise<string> {
    return runShell(commands, {
      placeholders: { ...placeholders, streaming: this.namespace, [chart]: `"${join(repositoryRoot, chart)}"` },
      environment: { PATH: `${dirname(toolPath('helm'))}${delimiter}${process.env['PATH']}` },
      timeoutMs,
      cwd: this.directory,
    });
  }

  /** Follows a section of the chart's guide: edits `values.yaml` as its YAML blocks say, and runs its commands. */
  async follow(heading: string, { block, placeholders }: FollowOptions = {}): Promise<string> {
    const blocks = sectionBlocks(`${chart}/**/*.md`, heading);
    expect(blocks, `the code blocks of "${heading}"`).not.toEqual([]);
    let output = '';
    for (const { language, code } of block === undefined ? blocks : [must(blocks[block])]) {
      if (language === 'yaml') this.set(parse(code) as Values);
      else output += await this.shell(code, placeholders);
    }
    return output;
  }

  /** Follows the quick start, whose first two blocks build and name the image. */
  install(): Promise<string> {
    return this.follow('Quick start', { block: 2 });
  }

  kubectl(args: string): Promise<string> {
    return this.shell(`kubectl -n streaming ${args}`);
  }

  tidelog(args: string): Promise<string> {
    return this.kubectl(`exec tidelog-0 -- tidelog ${args}`);
  }

  /** `overrides` has the format of `--set`, and applies only to this upgrade. */
  upgrade(overrides = '', flags = '--wait'): Promise<string> {
    return this.shell(`helm upgrade tidelog ${chart} -n streaming -f values.yaml --set '${overrides}' ${flags}`);
  }

  /** Returns the UIDs of the nodes' pods, in the order of their names. */
  async podIds(): Promise<string[]> {
    const ids = await this.kubectl('get pods -l app.kubernetes.io/name=tidelog -o jsonpath={.items[*].metadata.uid}');
    return ids.match(/\S+/g) ?? [];
  }

  /** Waits until the disruption budget allows an eviction, which means that all pods are ready. */
  async waitUntilReady(): Promise<void> {
    await poll(() => this.kubectl('get pdb tidelog -o jsonpath={.status.disruptionsAllowed}')).toBe('1');
  }

  /** Requests an eviction as `kubectl drain` does. Rejects if the disruption budget forbids it. */
  evict(name: string): Promise<string> {
    const eviction = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } });
    return this.kubectl(`create --raw /api/v1/namespaces/streaming/pods/${name}/eviction -f - <<<'${eviction}'`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The release can have resources outside its namespace. Helm's default wait can fail while they are terminating.
    await this.shell(`helm uninstall tidelog -n streaming --ignore-not-found --cascade foreground --wait=legacy
      kubectl delete namespace streaming --ignore-not-found --wait=false`);
    rmSync(this.directory, { recursive: true });
  }
}

function merged(values: Values, changes: Values): Values {
  const isMap = (value: unknown): value is Values =>
    typeof value === 'object' && value !== null && !Array.isArray(value);
  const entries = Object.entries(changes).map(([key, change]) => {
    const old = values[key];
    return [key, isMap(old) && isMap(change) ? merged(old, change) : change] as const;
  });
  return { ...values, ...Object.fromEntries(entries) };
}
