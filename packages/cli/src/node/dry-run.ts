/** `tidelog server --dry-run`: uses a node's certificates, bucket and identity provider without starting the node. */
import { accessSync, constants, existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  BucketError,
  createNodeWorld,
  errorMessage,
  isLoopback,
  MultilineError,
  silentLogger,
  type World,
} from '@tidelog/base';
import { bucketSettingsOf, openBucket, probeBucket, type BucketSettings } from '@tidelog/remote';
import { NodeSecurity } from '@tidelog/security';
import { MetricsRegistry, type NodeConfig } from '@tidelog/server';
import { isOutage } from '../support/outage.ts';

export interface DryRunFlags {
  readonly bucketCheck: boolean;
  readonly allowUnreachable?: boolean;
}

export async function dryRun(config: NodeConfig, { bucketCheck, allowUnreachable }: DryRunFlags): Promise<void> {
  const world = createNodeWorld();
  const logger = { ...silentLogger, warn: (_: unknown, message: string) => warn(message) };
  for (const warning of config.warnings) warn(warning);
  if (hidesMetrics(config)) {
    const fix = 'set http.listeners to http://0.0.0.0:8080 to admit them, or to http://localhost:8080 to keep this';
    warn(`other machines can connect to this node, but cannot scrape or probe it: ${fix}`);
  }
  const security = await NodeSecurity.open({ config, world, logger, metrics: new MetricsRegistry() });
  const probes = security.oauth.probe();
  const bucket = bucketSettingsOf(config.settings);
  if (bucketCheck && bucket !== undefined) probes.push(tryBucket(world, bucket));
  const results = await Promise.allSettled(probes);
  security.close();
  const problems = new Set<string>();
  for (const error of results.flatMap((result): unknown[] => (result.status === 'rejected' ? [result.reason] : []))) {
    const message =
      error instanceof BucketError ? `cannot use remote.storage.url: ${error.detail}` : errorMessage(error);
    if (isOutage(error) && allowUnreachable === true) warn(message);
    else problems.add(message);
  }
  if (problems.size > 0) throw new MultilineError([...problems]);
  console.log('The configuration is valid.');
}

/** True if the node serves other machines, but its metrics and health checks have the default loopback address. */
function hidesMetrics({ reader, brokerListeners }: NodeConfig): boolean {
  return !reader.texts.has('http.listeners') && brokerListeners.some(({ host }) => !isLoopback(host));
}

function warn(message: string): void {
  console.error(`Warning: ${message}`);
}

async function tryBucket(world: World, settings: BucketSettings): Promise<void> {
  const bucket = await openBucket(world, { ...settings, isReadOnly: true });
  try {
    if (settings.url.startsWith('file:')) checkDirectory(fileURLToPath(settings.url));
    else await probeBucket(bucket, world);
  } finally {
    bucket.close();
  }
}

/** A test object would create directories that belong to the current user, who may not be the node's user. */
function checkDirectory(path: string): void {
  try {
    accessSync(existsSync(path) ? path : dirname(path), constants.R_OK | constants.W_OK);
  } catch (cause) {
    throw new BucketError('unavailable', '', errorMessage(cause), { cause });
  }
}
