/** The shop's cluster: three nodes of the packed `tidelog` command with TLS, SCRAM, ACLs, a registry and a backup. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Kafka } from '@tidelog/client';
import { replicationSettings } from '@tidelog/config';
import { silentLogger } from '@tidelog/base';
import { ProcessCluster, tidelogInstalled } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { expect } from 'vitest';
import { cutPower, LoopVolume } from '../chaos/matrix/loop-volume.ts';
import { runProgram } from '../support/run-program.ts';
import { sasl, securitySettings } from '../support/security-settings.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

const polling = { timeout: waitTimeoutMs, interval: 3000 };

/** Fits a week's segment rolls, uploads, compactions and elections into minutes. Timeouts keep their defaults. */
const housekeeping = {
  'log.roll.ms': 90_000,
  'log.local.retention.ms': 30_000,
  'log.retention.check.interval.ms': 10_000,
  'leader.imbalance.check.interval.seconds': 20,
  'metadata.log.max.snapshot.interval.ms': 60_000,
};

export const metricsToken = 'the-token-of-the-shop-prometheus';

export class ShopCluster implements AsyncDisposable {
  readonly processes: ProcessCluster;
  readonly registryUrls: string[] = [];
  /** The operator's client. */
  readonly kafka: Kafka;
  readonly #project: string;
  readonly #volumes: LoopVolume[] = [];

  private constructor(project: string, processes: ProcessCluster) {
    this.#project = project;
    this.processes = processes;
    const tls = { ca: readFileSync(join(project, 'certs/ca.pem')) };
    this.kafka = new Kafka({ brokers: processes.bootstrap, tls, sasl, logger: silentLogger });
  }

  /** Writes the certificates and the configuration into a project that has the packages installed. */
  static async prepare(project: string): Promise<ShopCluster> {
    await tidelog(project, 'security certs dev');
    const settings = {
      ...securitySettings(project),
      ...replicationSettings(3),
      ...housekeeping,
      'http.metrics.names.token': metricsToken,
      'remote.storage.url': pathToFileURL(join(project, 'bucket')).href,
    };
    mkdirSync(join(project, 'bucket'));
    return new ShopCluster(
      project,
      await ProcessCluster.prepare({ brokers: 3, settings, runtime: tidelogInstalled(project) }),
    );
  }

  async start(): Promise<void> {
    for (const node of this.processes.nodes) {
      const volume = LoopVolume.create(join(this.#project, `disk-${node.nodeId}`));
      const registryUrl = `https://${node.host}:${(await freePorts(1))[0]}`;
      this.#volumes.push(volume);
      this.registryUrls.push(registryUrl);
      node.configure({
        listeners: `SASL_SSL://${node.bootstrap},CONTROLLER://${node.host}:${node.controllerPort}`,
        'log.dirs': volume.path,
        'schema.registry.listeners': registryUrl,
      });
    }
    await this.processes.startAll();
  }

  /** Runs a `tidelog` command as the operator. Rejects if it fails. */
  run(command: string): Promise<string> {
    return tidelog(
      this.#project,
      `${command} --bootstrap-server ${this.processes.bootstrap} --command-config admin.properties`,
    );
  }

  /** Runs `tidelog backup verify`. Rejects if the backup is not intact. */
  async verifyBackup(): Promise<{ readonly consistentAt: number }> {
    const output = await tidelog(this.#project, `backup verify --json -c ${this.processes.node(1).propertiesFile}`);
    return JSON.parse(output) as { consistentAt: number };
  }

  async awaitBackup(): Promise<void> {
    const now = Date.now();
    await expect.poll(async () => (await this.verifyBackup()).consistentAt, polling).toBeGreaterThan(now);
  }

  /** Stops all nodes at the same moment, and discards everything that they have not synced. */
  async cutPower(): Promise<void> {
    await cutPower(this.processes.nodes, this.#volumes);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.kafka.cluster.close();
    await this.processes[Symbol.asyncDispose]();
    for (const volume of this.#volumes) volume[Symbol.dispose]();
  }
}

function tidelog(project: string, command: string): Promise<string> {
  return runProgram({
    program: process.execPath,
    args: ['node_modules/tidelog/bin/tidelog.mjs', ...command.split(' ')],
    cwd: project,
  });
}
