/** Loads a node's configuration for `tidelog server` and the offline commands. */
import { collectProperties, readPropertiesFile, SettingsError, type PropertySources } from '@tidelog/config';
import { nodeConfigOf, type NodeConfig } from '@tidelog/server';
import { rejectMisreadDirectories } from './log-directories.ts';

export const configHelp = "the node's server.properties file; KAFKA_* variables take precedence";

export function readSources(path: string | undefined, overrides: readonly string[] = []): PropertySources {
  const file = path === undefined ? undefined : readPropertiesFile(path);
  return { file, path, environment: process.env, overrides };
}

export function readConfig(path: string | undefined, overrides: readonly string[] = []): NodeConfig {
  const sources = readSources(path, overrides);
  try {
    const texts = collectProperties(sources);
    rejectMisreadDirectories(texts);
    return nodeConfigOf(texts);
  } catch (error) {
    throw error instanceof SettingsError ? error.withOrigins(sources) : error;
  }
}
