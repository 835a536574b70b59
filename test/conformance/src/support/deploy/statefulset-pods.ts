/**
 * Runs the pods of a rendered StatefulSet as local processes. Each volume is a directory, and each pod has its own
 * loopback address. The settings are used as rendered, except for the mount paths, the bind address and the ports.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '@tidelog/base';
import { tidelogCommand } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';

type Files = Readonly<Record<string, string>>;

interface PodSpec {
  readonly containers: readonly {
    readonly args: readonly string[];
    readonly ports: readonly { readonly name: string; readonly containerPort: number }[];
    readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
    readonly readinessProbe: { readonly httpGet: { readonly path: string; readonly port: string } };
  }[];
  readonly volumes: readonly {
    readonly name: string;
    readonly configMap?: { readonly name: string };
    readonly secret?: { readonly secretName: string };
  }[];
}

export interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly data?: Files;
  readonly spec?: { readonly template?: { readonly spec: PodSpec } };
}

/** The Node.js options with which a process resolves the names of the pods. */
export const clusterDns = { NODE_OPTIONS: `--import ${new URL('cluster-dns.ts', import.meta.url).href}` };

export class StatefulSetPods implements AsyncDisposable {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'tidelog-helm-'));
  readonly #spec: PodSpec;
  /** The files of the ConfigMap and of each secret, by the name of the object. */
  readonly #files: Readonly<Record<string, Files | undefined>>;
  readonly #freePorts: readonly number[];
  readonly #children = new Map<number, ChildProcess>();
  readonly #outputs = new Map<number, string>();

  private constructor(manifests: readonly Manifest[], secrets: Readonly<Record<string, Files>>, ports: number[]) {
    const configMap = must(manifests.find(({ kind }) => kind === 'ConfigMap'));
    this.#spec = must(manifests.find(({ kind }) => kind === 'StatefulSet')?.spec?.template?.spec);
    this.#files = { ...secrets, [configMap.metadata.name]: configMap.data };
    this.#freePorts = ports;
  }

  static async create(manifests: readonly Manifest[], secrets: Readonly<Record<string, Files>> = {}) {
    return new StatefulSetPods(manifests, secrets, await freePorts(6));
  }

  /** Returns the local port that stands for a named container port. */
  port(name: string): number {
    return must(this.#freePorts[this.#container.ports.findIndex((port) => port.name === name)]);
  }

  start(ordinal: number): void {
    const { args, ports, volumeMounts } = this.#container;
    const root = join(this.directory, `${ordinal}`);
    const localize = (text: string): string => {
      let local = text.replaceAll('$(POD_NAME)', `tidelog-${ordinal}`).replaceAll('0.0.0.0', podAddress(ordinal));
      for (const { name, containerPort } of ports) {
        local = local.replaceAll(new RegExp(`:${containerPort}\\b`, 'g'), `:${this.port(name)}`);
      }
      return local.replaceAll(new RegExp(volumeMounts.map(({ mountPath }) => mountPath).join('|'), 'g'), `${root}$&`);
    };
    for (const { name, mountPath } of volumeMounts) {
      mkdirSync(root + mountPath, { recursive: true });
      const { configMap, secret } = this.#spec.volumes.find((volume) => volume.name === name) ?? {};
      for (const [file, text] of Object.entries(this.#files[configMap?.name ?? secret?.secretName ?? ''] ?? {})) {
        writeFileSync(join(root, mountPath, file), configMap === undefined ? text : localize(text));
      }
    }
    const command = tidelogCommand(...args.map(localize));
    // The console is disabled, because its loopback port would be the same for all pods.
    const env = { ...process.env, ...clusterDns, HOST_IP: podAddress(ordinal), KAFKA_ADMIN_LISTENERS: '' };
    const child = spawn(command.program, command.args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
    this.#outputs.set(ordinal, '');
    child.stdout.on('data', (chunk: Buffer) => this.#outputs.set(ordinal, this.output(ordinal) + chunk.toString()));
    this.#children.set(ordinal, child);
  }

  /** Returns the pod's log since its last start. */
  output(ordinal: number): string {
    return this.#outputs.get(ordinal) ?? '';
  }

  async isReady(ordinal: number): Promise<boolean> {
    const { path, port } = this.#container.readinessProbe.httpGet;
    const response = await fetch(`http://${podAddress(ordinal)}:${this.port(port)}${path}`).catch(() => undefined);
    return response?.ok === true;
  }

  /** Kills a pod and deletes its volumes. */
  async destroy(ordinal: number): Promise<void> {
    const child = this.#children.get(ordinal);
    if (child?.kill('SIGKILL') === true) await once(child, 'exit');
    rmSync(join(this.directory, `${ordinal}`), { recursive: true, force: true });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const ordinal of this.#children.keys()) await this.destroy(ordinal);
    rmSync(this.directory, { recursive: true, force: true });
  }

  get #container(): PodSpec['containers'][number] {
    return must(this.#spec.containers[0]);
  }
}

export function podAddress(ordinal: number): string {
  return `127.0.77.${ordinal + 1}`;
}
