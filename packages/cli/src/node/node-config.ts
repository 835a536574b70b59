/** Loads a node's configuration for the offline commands, from the same sources as `tidelog server`. */
import { readFileSync } from 'node:fs';
import { collectProperties, SettingsError } from '@tidelog/config';
import { nodeConfigOf, type NodeConfig } from '@tidelog/server';

export const configHelp = "the node's server.properties file; KAFKA_* variables take precedence";

export function readConfig(path: string | undefined, overrides: readonly string[] = []): NodeConfig {
  const file = path === undefined ? undefined : readFileSync(path, 'utf8');
  const sources = { file, path, environment: process.env, overrides };
  try {
    return nodeConfigOf(collectProperties(sources));
  } catch (error) {
    throw error instanceof SettingsError ? error.withOrigins(sources) : error;
  }
}
