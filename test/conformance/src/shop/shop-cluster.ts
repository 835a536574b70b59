/** The shop's cluster: three nodes of the packed `tidelog` command with TLS, SCRAM, ACLs, a registry and a backup. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Kafka } from '@tidelog/client';
import { formatProperties, replicationSettings, type NodeSettings } from '@tidelog/config';
import { silentLogger } from '@tidelog/base';
import { ProcessCluster, tidelogInstalled } from '@tidelog/harness';
import { freePorts } from '@tidelog/testing';
import { expect } from 'vitest';
import { cutPower, LoopVolume } from '../chaos/matrix/loop-volume.ts';
import { runProgram } from '../support/run-program.ts';
import { waitTimeoutMs } from '../support/timeouts.ts';

const polling = { timeout: waitTimeoutMs, interval: 3000 };
const sasl = { mechanism: 'SCRAM-SHA-512', username: 'admin', password: 'admin-secret' } as const;

/** Fits a week's segment rolls, uploads, compactions and elections into minutes. Timeouts keep their defaults. */
const housekeeping = {
  'log.roll.ms': 90_000,
  'log.local.retention.ms': 30_000,
  'log.retention.check.interval.ms': 10_000,
  'leader.imbalance.check.interval.seconds': 20,
  'metadata.log.max.snapshot.interval.ms': 60_000,
};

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
      'log.flush.before.ack': true,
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

/** Writes the operator's credentials, and returns the settings of examples/secured-cluster. */
function securitySettings(project: string): NodeSettings {
  const { mechanism, username, password } = sasl;
  const truststore = { 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': join(project, 'certs/ca.pem') };
  const module = 'org.apache.kafka.common.security.scram.ScramLoginModule';
  const client = {
    ...truststore,
    'security.protocol': 'SASL_SSL',
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': `${module} required username="${username}" password="${password}";`,
  };
  writeFileSync(join(project, 'admin.properties'), formatProperties(client));
  writeFileSync(join(project, 'users'), `${username}=${password}\n`, { mode: 0o600 });
  return {
    ...truststore,
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': join(project, 'certs/node.pem'),
    'listener.security.protocol.map': 'SASL_SSL:SASL_SSL,CONTROLLER:SASL_SSL',
    'inter.broker.listener.name': 'SASL_SSL',
    'sasl.enabled.mechanisms': mechanism,
    'sasl.mechanism.inter.broker.protocol': mechanism,
    'sasl.mechanism.controller.protocol': mechanism,
    'sasl.users.file': join(project, 'users'),
    'sasl.node.user': username,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': `User:${username}`,
  };
}
