/** Runs an S3-compatible server as a child process, for tests and benchmarks of tiered storage. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeSettings } from '@tidelog/config';
import { freePorts } from '@tidelog/testing/free-ports';
import { toolPath } from './third-party-tools.ts';

export type ObjectStoreName = 'seaweedfs' | 'rclone' | 'minio';

const bucket = 'tidelog';
const region = 'us-east-1';
const accessKeyId = 'test-key';
const secretAccessKey = 'test-secret';
const host = '127.0.0.1';
const seaweedPortFlags = ['s3', 'master', 'volume', 'filer', 'admin'].flatMap((name) => [
  `${name}.port`,
  `${name}.port.grpc`,
]);
const minioVariables = {
  MINIO_ROOT_USER: accessKeyId,
  MINIO_ROOT_PASSWORD: secretAccessKey,
  MINIO_BROWSER: 'off',
  MINIO_UPDATE: 'off',
  MINIO_KMS_SECRET_KEY: `tidelog:${Buffer.alloc(32).toString('base64')}`,
};

/** A server with one bucket. Disposing of it kills the process and deletes the data. */
export class ObjectStore implements AsyncDisposable {
  readonly endpoint: string;
  readonly #directory = mkdtempSync(join(tmpdir(), 'tidelog-object-store-'));
  readonly #child: ChildProcess;

  private constructor(name: ObjectStoreName, program: string, ports: readonly number[]) {
    this.endpoint = `http://${host}:${ports[0]}`;
    const data = join(this.#directory, 'data');
    mkdirSync(data);
    const address = `${host}:${ports[0]}`;
    const args = {
      seaweedfs: [
        'mini',
        `-dir=${data}`,
        `-ip=${host}`,
        `-ip.bind=${host}`,
        '-webdav=false',
        '-admin.ui=false',
        '-s3.port.iceberg=0',
        ...seaweedPortFlags.map((flag, index) => `-${flag}=${ports[index]}`),
      ],
      rclone: ['serve', 's3', data, '--addr', address, '--auth-key', `${accessKeyId},${secretAccessKey}`],
      minio: ['server', '--address', address, '--certs-dir', join(this.#directory, 'certs'), data],
    }[name];
    const env = { ...process.env, ...minioVariables };
    const output = openSync(join(this.#directory, 'output.log'), 'a');
    this.#child = spawn(program, args, { stdio: ['ignore', output, output], cwd: this.#directory, env });
    closeSync(output);
  }

  /** Starts the server and puts its credentials into this process's environment, which nodes inherit. */
  static async start(name: ObjectStoreName): Promise<ObjectStore> {
    const program = toolPath(name);
    Object.assign(process.env, { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey });
    const store = new ObjectStore(name, program, await freePorts(seaweedPortFlags.length));
    try {
      await store.#createBucket();
    } catch (error) {
      await store[Symbol.asyncDispose]();
      throw error;
    }
    return store;
  }

  /** Returns the arguments of `openBucket` for a prefix in the bucket. */
  location(prefix: string): { readonly url: string; readonly endpoint: string; readonly region: string } {
    return { url: `s3://${bucket}/${prefix}`, endpoint: this.endpoint, region };
  }

  /** Returns the settings of a node that uses a prefix in the bucket. */
  settings(prefix: string): NodeSettings {
    const { url, endpoint } = this.location(prefix);
    return { 'remote.storage.url': url, 'remote.storage.endpoint': endpoint, 'remote.storage.region': region };
  }

  /** Starts an outage in which the server accepts connections but does not respond. */
  pause(): void {
    this.#child.kill('SIGSTOP');
  }

  resume(): void {
    this.#child.kill('SIGCONT');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child.kill('SIGKILL')) await once(this.#child, 'exit');
    rmSync(this.#directory, { recursive: true, force: true });
  }

  /** Waits for several uploads, because SeaweedFS accepts the first one and then blocks writes for about 20 seconds. */
  async #createBucket(): Promise<void> {
    const { CreateBucketCommand, PutObjectCommand, S3Client } = await import('@aws-sdk/client-s3');
    const options = { endpoint: this.endpoint, region, forcePathStyle: true, maxAttempts: 1 };
    const client = new S3Client({ ...options, requestChecksumCalculation: 'WHEN_REQUIRED' });
    const probe = new PutObjectCommand({ Bucket: bucket, Key: 'ready', Body: Buffer.alloc(1 << 20) });
    const deadline = Date.now() + 300_000;
    for (let uploads = 0; uploads < 4;) {
      await Promise.allSettled([client.send(new CreateBucketCommand({ Bucket: bucket }))]);
      const [stored] = await Promise.allSettled([client.send(probe)]);
      if (stored.status === 'fulfilled') uploads++;
      else if (this.#child.exitCode !== null || Date.now() > deadline) {
        const output = readFileSync(join(this.#directory, 'output.log'), 'utf8').slice(-4000);
        throw new Error(`the object store did not start:\n${output}`, { cause: stored.reason });
      }
      await sleep(200);
    }
    client.destroy();
  }
}
