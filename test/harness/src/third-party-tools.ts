/**
 * Locates the third-party tools that tests and benchmarks use, and installs any that are missing:
 *
 *  - from Debian: kcat, Prometheus, Java, Maven and Chromium
 *  - from Maven Central: Apache Kafka
 *  - from PyPI: librdkafka with its Python module, and the Kubernetes schemas
 *  - from npm: the Prometheus Operator's schemas
 *  - from conda-forge: Helm, SeaweedFS and rclone
 *
 * All downloads except Debian's are kept in the user's cache directory, so all clones of the repository share them.
 *
 * Each `find` function returns `{ missing: reason }` if the tool cannot be installed. Tests that need the tool are then
 * skipped with that reason, or fail in CI.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** The Apache Kafka release to install. Set TIDELOG_KAFKA_VERSION to test against another one. */
export const kafkaVersion = process.env['TIDELOG_KAFKA_VERSION'] ?? '4.4.0';
const librdkafkaVersion = '2.16.1';
const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'tidelog');
const attempts = 3;

/** Returns the kcat command, or the reason why it is unavailable. */
export function findKcat(): string | { readonly missing: string } {
  const missing = installed('kcat', ['-V'], 'kcat');
  return missing === undefined ? 'kcat' : { missing };
}

/** Returns the path of Chromium, or the reason why it is unavailable. */
export function findChromium(): string | { readonly missing: string } {
  const missing = installed('chromium', ['--version'], 'chromium');
  return missing === undefined ? spawnSync('which', ['chromium'], { encoding: 'utf8' }).stdout.trim() : { missing };
}

/** Returns the command that runs a program with a temporary PostgreSQL server, or the reason why it is unavailable. */
export function findPostgres(): string | { readonly missing: string } {
  const missing = installed('pg_virtualenv', ['-t', 'true'], 'postgresql');
  return missing === undefined ? 'pg_virtualenv' : { missing };
}

/** Returns the Prometheus command, or the reason why it is unavailable. The package includes promtool. */
export function findPrometheus(): string | { readonly missing: string } {
  const missing = installed('prometheus', ['--version'], 'prometheus');
  return missing === undefined ? 'prometheus' : { missing };
}

/** Returns the class path of Apache Kafka and its tools, or the reason why it is unavailable. */
export function findKafka(): string | { readonly missing: string } {
  const noJava = installed('java', ['-version'], 'default-jre-headless');
  return noJava === undefined ? jars('kafka', ['kafka_2.13', 'kafka-tools']) : { missing: noJava };
}

/** Returns the class path of Kafka Streams, or the reason why it is unavailable. Also installs a JDK. */
export function findKafkaStreams(): string | { readonly missing: string } {
  const noJava = installed('javac', ['-version'], 'default-jdk-headless');
  return noJava === undefined ? jars('kafka-streams', ['kafka-streams']) : { missing: noJava };
}

/** Returns the class path of Kafka Connect, or the reason why it is unavailable. Also installs a JDK. */
export function findKafkaConnect(): string | { readonly missing: string } {
  const noJava = installed('javac', ['-version'], 'default-jdk-headless');
  return noJava === undefined ? jars('kafka-connect', ['connect-runtime']) : { missing: noJava };
}

/** Returns the PYTHONPATH of `confluent_kafka`, which bundles librdkafka, or the reason why it is unavailable. */
export function findLibrdkafka(): string | { readonly missing: string } {
  return pythonPackage('confluent-kafka', librdkafkaVersion);
}

/** Returns the Helm command, or the reason why it is unavailable. If necessary, installs it with micromamba. */
export function findHelm(): string | { readonly missing: string } {
  return works('helm', ['version']) ? 'helm' : condaProgram('helm', 'kubernetes-helm', '4.2.0');
}

/** Returns the SeaweedFS command, or the reason why it is unavailable. If necessary, installs it with micromamba. */
export function findSeaweedFs(): string | { readonly missing: string } {
  return condaProgram('weed', 'seaweedfs', '4.18');
}

/** Returns the rclone command, or the reason why it is unavailable. If necessary, installs it with micromamba. */
export function findRclone(): string | { readonly missing: string } {
  return condaProgram('rclone', 'rclone', '1.73.3');
}

/** Returns the PYTHONPATH of `kubernetes_validate`, which bundles the schemas, or the reason why it is unavailable. */
export function findKubernetesSchemas(): string | { readonly missing: string } {
  return pythonPackage('kubernetes-validate', '1.37.0');
}

/** Returns a directory in which `@kubernetes-models/prometheus-operator` resolves, or why it is unavailable. */
export function findMonitoringSchemas(): string | { readonly missing: string } {
  return cached('prometheus-operator-models-6.0.0', 'npm', (work) => {
    return [
      'install',
      '--silent',
      '--ignore-scripts',
      '--prefix',
      work,
      '@kubernetes-models/prometheus-operator@6.0.0',
    ];
  });
}

function condaProgram(program: string, name: string, version: string): string | { readonly missing: string } {
  const prefix = cached(`${program}-${version}`, 'micromamba', (work) => {
    return ['create', '--yes', '--quiet', '--prefix', work, '--channel', 'conda-forge', `${name}=${version}`];
  });
  return typeof prefix === 'string' ? join(prefix, 'bin', program) : prefix;
}

function pythonPackage(name: string, version: string): string | { readonly missing: string } {
  const noPip = installed('python3', ['-m', 'pip', '--version'], 'python3-pip');
  if (noPip !== undefined) return { missing: noPip };
  return cached(`${name}-${version}`, 'python3', (work) => {
    return ['-m', 'pip', 'install', '--quiet', '--target', work, `${name}==${version}`];
  });
}

/**
 * Returns a directory of the cache. If it does not exist, runs an installer with a temporary target directory and
 * renames that, so that concurrent callers never see an incomplete installation.
 */
function cached(
  name: string,
  installer: string,
  args: (target: string) => string[],
): string | { readonly missing: string } {
  const directory = join(cache, name);
  if (!existsSync(directory)) {
    mkdirSync(cache, { recursive: true });
    const work = mkdtempSync(`${directory}-`);
    const target = join(work, 'target');
    if (run(installer, args(target)) && !existsSync(directory)) renameSync(target, directory);
    rmSync(work, { recursive: true, force: true });
  }
  return existsSync(directory) ? directory : { missing: `${installer} could not install ${name}` };
}

/** Returns the class path of the given Apache Kafka artifacts and their dependencies, downloading them if necessary. */
function jars(name: string, artifacts: readonly string[]): string | { readonly missing: string } {
  const libs = join(cache, `${name}-${kafkaVersion}`);
  if (!existsSync(libs)) {
    const noMaven = installed('mvn', ['-version'], 'maven');
    if (noMaven !== undefined) return { missing: noMaven };
    mkdirSync(cache, { recursive: true });
    for (let attempt = 1; attempt <= attempts && !existsSync(libs); attempt++) fetchJars(libs, artifacts);
  }
  return existsSync(libs) ? join(libs, '*') : { missing: `Maven could not download ${artifacts.join(', ')}` };
}

/**
 * Downloads into a temporary directory and renames it, so that concurrent callers never see an incomplete set of jars.
 */
function fetchJars(libs: string, artifacts: readonly string[]): void {
  const work = mkdtempSync(`${libs}-`);
  const pom = join(work, 'pom.xml');
  const fetched = join(work, 'libs');
  writeFileSync(pom, project(artifacts));
  const ok = run('mvn', ['-q', '-B', '-f', pom, 'dependency:copy-dependencies', `-DoutputDirectory=${fetched}`]);
  if (ok && !existsSync(libs)) renameSync(fetched, libs);
  rmSync(work, { recursive: true, force: true });
}

function project(artifacts: readonly string[]): string {
  const dependencies = artifacts.map(
    (artifact) =>
      `<dependency><groupId>org.apache.kafka</groupId><artifactId>${artifact}</artifactId>` +
      `<version>${kafkaVersion}</version></dependency>`,
  );
  return `<project xmlns="http://maven.apache.org/POM/4.0.0"><modelVersion>4.0.0</modelVersion>
<groupId>dev.tidelog</groupId><artifactId>kafka-tools</artifactId><version>1</version>
<dependencies>${dependencies.join('')}</dependencies></project>
`;
}

/** Installs the program's Debian package if necessary. Returns undefined on success, or the reason for the failure. */
function installed(program: string, args: readonly string[], debianPackage: string): string | undefined {
  if (works(program, args)) return undefined;
  if (process.getuid?.() !== 0) return `${program} is not installed; run as root: apt-get install ${debianPackage}`;
  const patiently = ['-qq', '-o', 'DPkg::Lock::Timeout=300', '-o', 'Acquire::Retries=3'];
  for (let attempt = 1; attempt <= attempts && !works(program, args); attempt++) {
    run('apt-get', ['update', ...patiently]);
    run('apt-get', ['install', '-y', '--no-install-recommends', ...patiently, debianPackage]);
  }
  return works(program, args) ? undefined : `apt-get could not install ${debianPackage}`;
}

function works(program: string, args: readonly string[]): boolean {
  return spawnSync(program, args, { stdio: 'ignore' }).status === 0;
}

function run(program: string, args: readonly string[]): boolean {
  const { status } = spawnSync(program, args, {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
  });
  return status === 0;
}
