/**
 * Runs interdependent checks on a node's settings and reports all errors together. A check that depends on the result
 * of a failed check is skipped, because it would only repeat the same error.
 */
import { ConfigError } from '../config-value.ts';
import { originOf, type PropertySources } from './properties.ts';

/** Thrown when a node's settings are invalid. Holds every error, each with the key that it concerns. */
export class SettingsError extends Error {
  override readonly name = 'SettingsError';
  readonly errors: readonly ConfigError[];
  /** Non-fatal problems. They often explain an error, for example a misspelled key. */
  readonly warnings: readonly string[];

  constructor(errors: readonly ConfigError[], warnings: readonly string[] = []) {
    super(errors.map(({ message }) => message).join('; '));
    this.errors = errors;
    this.warnings = warnings;
  }

  /** Returns a copy in which each error is prefixed with the file, variable or option that set the key. */
  withOrigins(sources: PropertySources): SettingsError {
    const located = this.errors.map(({ key, message }) => {
      const origin = originOf(key, sources);
      return new ConfigError(key, origin === undefined ? message : `${origin}: ${message}`);
    });
    return new SettingsError(located, this.warnings);
  }
}

export class Checks {
  readonly #errors = new Set<ConfigError>();

  /**
   * Runs a check and returns a getter for its result. If the check failed, any later check that calls the getter is
   * skipped.
   */
  run<T>(check: () => T): () => T {
    try {
      const value = check();
      return () => value;
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      this.#errors.add(error);
      return () => {
        throw error;
      };
    }
  }

  /** Throws a SettingsError if any check has failed. */
  finish(warnings: readonly string[]): void {
    if (this.#errors.size > 0) throw new SettingsError([...this.#errors], warnings);
  }
}
