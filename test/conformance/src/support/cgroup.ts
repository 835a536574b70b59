/** Limits the CPU, the memory and the disk of a process, as a container runtime does. Needs root and cgroup v1. */
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@tidelog/base';

const controllers = ['cpu', 'memory', 'blkio'] as const;
type Controller = (typeof controllers)[number];

const periodMicros = 100_000;

export const canUseCgroups: boolean =
  process.getuid?.() === 0 && controllers.every((name) => existsSync(`/sys/fs/cgroup/${name}/cgroup.procs`));

/** A child of this process's own cgroups. Dispose of it after its processes have exited. */
export class Cgroup implements Disposable {
  readonly #name = `tidelog-${randomUUID()}`;

  constructor() {
    for (const controller of controllers) mkdirSync(this.#directory(controller));
    this.#set('cpu', 'cpu.cfs_period_us', periodMicros);
    // With a high weight, the quota limits the process before a busy machine does.
    this.#set('cpu', 'cpu.shares', 8192);
  }

  /** Returns a command that runs the given one in this cgroup. */
  wrap(command: readonly string[]): [string, ...string[]] {
    const joins = controllers.map((controller) => `echo $$ > ${this.#directory(controller)}/cgroup.procs`);
    return ['sh', '-c', `${joins.join(' && ')} && exec "$0" "$@"`, ...command];
  }

  /** Returns a function that lifts the limit. */
  limitCpu(cores: number): () => void {
    this.#set('cpu', 'cpu.cfs_quota_us', cores * periodMicros);
    return () => this.#set('cpu', 'cpu.cfs_quota_us', -1);
  }

  limitMemory(bytes: number): void {
    this.#set('memory', 'memory.limit_in_bytes', bytes);
  }

  /**
   * Limits the writes to the device of `path`, and returns a function that lifts the limit. Only the I/O of the
   * cgroup's own processes counts, which includes their syncs.
   */
  limitWrites(path: string, limits: { readonly iops: number; readonly bytesPerSecond: number }): () => void {
    const device = execFileSync('findmnt', ['-no', 'MAJ:MIN', '--target', path], { encoding: 'utf8' }).trim();
    const apply = ({ iops, bytesPerSecond }: typeof limits): void => {
      this.#set('blkio', 'blkio.throttle.write_iops_device', `${device} ${iops}`);
      this.#set('blkio', 'blkio.throttle.write_bps_device', `${device} ${bytesPerSecond}`);
    };
    apply(limits);
    return () => apply({ iops: 0, bytesPerSecond: 0 });
  }

  [Symbol.dispose](): void {
    for (const controller of controllers) rmdirSync(this.#directory(controller));
  }

  #directory(controller: Controller): string {
    const membership = new RegExp(`^\\d+:(?:[^:]*,)?${controller}(?:,[^:]*)?:(.*)$`, 'm');
    const own = must(membership.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1]);
    return join('/sys/fs/cgroup', controller, own, this.#name);
  }

  #set(controller: Controller, file: string, value: string | number): void {
    writeFileSync(join(this.#directory(controller), file), `${value}`);
  }
}
