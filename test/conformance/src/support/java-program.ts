/** Compiles and runs the Java programs in `programs/`, which use Apache Kafka's clients, Streams and Connect. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { toolPath } from '@tidelog/harness';

export class JavaProgram implements Disposable {
  /** Temporary directory for the compiled classes and the program's own files. It is deleted on disposal. */
  readonly directory: string;
  readonly #name: string;
  readonly #jars: string;

  constructor(name: string, library: 'kafka-streams' | 'kafka-connect' = 'kafka-streams') {
    const jars = toolPath(library);
    this.#name = name;
    this.#jars = jars;
    this.directory = mkdtempSync(join(tmpdir(), 'tidelog-java-'));
    const source = join(import.meta.dirname, '../programs', `${name}.java`);
    execFileSync('javac', ['-cp', jars, '-d', this.directory, source]);
  }

  command(...args: readonly string[]): string[] {
    const flags = ['-Xmx384m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
    return ['java', ...flags, '-cp', `${this.directory}:${this.#jars}`, this.#name, ...args];
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 });
  }
}
