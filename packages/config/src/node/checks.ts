/**
 * Checks that need each other's results, so that all that is wrong with a node's settings is told at once. What rests
 * on a result that was rejected is left out, as it would only repeat the rejection.
 */
import { ConfigError } from '../config-value.ts';
import { originOf, type PropertySources } from './properties.ts';

/** Why a node cannot be started with its settings: every objection, each with the key that it is about. */
export class SettingsError extends Error {
  override readonly name = 'SettingsError';
  readonly objections: readonly ConfigError[];
  /** What would not stop a start: often the reason of an objection, such as a key that was misspelt. */
  readonly warnings: readonly string[];

  constructor(objections: readonly ConfigError[], warnings: readonly string[] = []) {
    super(objections.map(({ message }) => message).join('; '));
    this.objections = objections;
    this.warnings = warnings;
  }

  /** The same, with the file, variable or option in which to mend it before each objection. */
  withOrigins(sources: PropertySources): SettingsError {
    const told = this.objections.map(({ key, message }) => {
      const origin = originOf(key, sources);
      return new ConfigError(key, origin === undefined ? message : `${origin}: ${message}`);
    });
    return new SettingsError(told, this.warnings);
  }
}

export class Checks {
  readonly #objections = new Set<ConfigError>();

  /** Runs a check; the result is there for other checks, which end where they ask for one that was rejected. */
  run<T>(check: () => T): () => T {
    try {
      const value = check();
      return () => value;
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      this.#objections.add(error);
      return () => {
        throw error;
      };
    }
  }

  /** Throws when a check has rejected something. */
  finish(warnings: readonly string[]): void {
    if (this.#objections.size > 0) throw new SettingsError([...this.#objections], warnings);
  }
}
