/** A release of the Helm chart in a temporary namespace of the current kubectl context. */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { must } from '@tidelog/base';
import { repositoryRoot, toolPath } from '@tidelog/harness';
import type { TestOptions } from 'vitest';
import { codeBlocks, runShell } from './documented-commands.ts';
import { requireThat, requireTools } from './requirements.ts';

const chart = 'deploy/helm/tidelog';
const timeoutMs = 3_600_000;

export const image: string = process.env['TIDELOG_KUBERNETES_IMAGE'] ?? '';

export const requireKubernetes: TestOptions = {
  timeout: timeoutMs,
  ...requireTools('helm'),
  ...requireThat(image !== '', 'set TIDELOG_KUBERNETES_IMAGE; see "Kubernetes tests" in CONTRIBUTING.md'),
};

export class KubernetesRelease implements AsyncDisposable {
  readonly namespace: string = `tidelog-test-${randomUUID().slice(0, 8)}`;
  /** The working directory of all commands. */
  readonly directory: string = mkdtempSync(join(tmpdir(), 'tidelog-kubernetes-'));

  /** `values` are added to `helm install`, along with resource requests that fit five pods on a small machine. */
  constructor(values: object = {}) {
    const resources = { requests: { cpu: '250m', memory: '256Mi' } };
    writeFileSync(join(this.directory, 'values.json'), JSON.stringify({ resources, ...values }));
  }

  /** Runs commands that are written for the namespace, image and chart path of the chart's README. */
  shell(commands: string): Promise<string> {
    const placeholders = {
      streaming: this.namespace,
      'registry.example.com/tidelog,image.tag=0.1.0': `${image.replace(/:([^:]+)$/, ',image.tag=$1')} -f values.json`,
      [chart]: `"${join(repositoryRoot, chart)}"`,
    };
    const environment = { PATH: `${dirname(toolPath('helm'))}${delimiter}${process.env['PATH']}` };
    return runShell(commands, { placeholders, environment, timeoutMs, cwd: this.directory });
  }

  /** Runs the commands of a section of the chart's README, or only the block with the given index. */
  follow(heading: string, index?: number): Promise<string> {
    const blocks = codeBlocks(`${chart}/README.md`, heading);
    return this.shell(index === undefined ? blocks.join('') : must(blocks[index]));
  }

  kubectl(args: string): Promise<string> {
    return this.shell(`kubectl -n streaming ${args}`);
  }

  tidelog(args: string): Promise<string> {
    return this.kubectl(`exec tidelog-0 -- tidelog ${args}`);
  }

  upgrade(values: string): Promise<string> {
    return this.shell(`helm upgrade tidelog ${chart} -n streaming --reuse-values --wait --set '${values}'`);
  }

  /** Requests an eviction as `kubectl drain` does. Rejects if the disruption budget forbids it. */
  evict(name: string): Promise<string> {
    const eviction = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } });
    return this.kubectl(`create --raw /api/v1/namespaces/streaming/pods/${name}/eviction -f - <<<'${eviction}'`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The release can have resources outside its namespace.
    await this.shell(`helm uninstall tidelog -n streaming --ignore-not-found --cascade foreground --wait
      kubectl delete namespace streaming --ignore-not-found --wait=false`);
    rmSync(this.directory, { recursive: true });
  }
}
