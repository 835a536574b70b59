/**
 * A test quorum of RaftNodes with in-memory disks, connected by a DirectTransport. It runs in virtual time, which
 * advances only while the test waits for it. The load of the machine therefore cannot change an election, and a member
 * that is still open after its test does nothing and needs no cleanup.
 */
import { assert, MemoryDisk, must, SeededRandom } from '@tidelog/base';
import { VirtualTime } from '@tidelog/base/testing';
import type { QuorumSource } from '../raft-options.ts';
import type { Transport } from '../transport.ts';
import { DirectTransport, memoryWorld, openNode, Recorder, type Fixture, type FixtureOptions } from './node-fixture.ts';

export interface Member {
  readonly id: number;
  readonly world: ReturnType<typeof memoryWorld>;
  readonly fixture: Fixture;
  readonly recorder: Recorder;
}

/** The virtual time after which a wait fails. */
const maxWaitMs = 10_000;

export const shortTimeouts = { electionTimeoutMs: 200, fetchTimeoutMs: 400, requestTimeoutMs: 400 };
/** These timeouts exceed `maxWaitMs`, so a passing test proves that a failover does not wait for them. */
export const longTimeouts = { ...shortTimeouts, fetchTimeoutMs: 60_000, requestTimeoutMs: 60_000 };
export const dirId = (id: number): string => `${'A'.repeat(19)}B${id}A`;

export class Quorum {
  readonly time = new VirtualTime();
  readonly transport = new DirectTransport();
  readonly members = new Map<number, Member>();
  readonly voters: QuorumSource;
  readonly config: FixtureOptions['config'];

  constructor(voters: QuorumSource, config: FixtureOptions['config'] = shortTimeouts) {
    this.voters = voters;
    this.config = config;
  }

  worldOf(id: number, disk = new MemoryDisk()): Member['world'] {
    const { clock, timers } = this.time;
    return { ...memoryWorld(), clock, timers, disk, random: new SeededRandom(id) };
  }

  async open(id: number, disk = new MemoryDisk(), more: Partial<FixtureOptions> = {}): Promise<Member> {
    const { voters, config } = this;
    const world = this.worldOf(id, disk);
    const transport = this.#transportOf(id);
    const options = { world, directory: '/a', nodeId: id, directoryId: dirId(id), voters, transport };
    const fixture = await openNode({ ...options, ...(config && { config }), ...more });
    this.transport.nodes.set(9090 + id, fixture.node);
    this.transport.unreachable.delete(9090 + id);
    const recorder = new Recorder();
    fixture.node.subscribe(recorder);
    const member = { id, world, fixture, recorder };
    this.members.set(id, member);
    return member;
  }

  /** Simulates a crash: no peer receives a resignation, and the member's unsynced data is lost. */
  async kill(member: Member): Promise<void> {
    this.transport.unreachable.add(9090 + member.id);
    this.members.delete(member.id);
    // Stop the disconnected node. It would otherwise keep using the disk and the node ID of its successor.
    await member.fixture.node.shutdown();
    member.world.disk.crash(new SeededRandom(member.id));
  }

  /** Shuts a member down gracefully and keeps its disk. */
  async stop(member: Member): Promise<void> {
    this.members.delete(member.id);
    await this.resultOf(member.fixture.close());
    this.transport.unreachable.add(9090 + member.id);
  }

  /** Advances the time until the condition holds. */
  async until(condition: () => boolean): Promise<void> {
    await this.time.advance(0);
    for (let waitedMs = 0; !condition(); waitedMs++) {
      assert(waitedMs < maxWaitMs, `the condition is still false after ${maxWaitMs} ms of virtual time`);
      await this.time.advance(1);
    }
  }

  /** Advances the time until the promise settles. */
  async resultOf<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => (isSettled = true));
    await this.until(() => isSettled);
    return promise;
  }

  /** Waits for a leader whose epoch is greater than `after`. */
  async leader(after = 0): Promise<Member & { epoch: number }> {
    const leads = ({ recorder }: Member): boolean => {
      const last = recorder.leaders.at(-1);
      return last?.isLeader === true && last.epoch > after;
    };
    await this.until(() => [...this.members.values()].some(leads));
    const leader = must([...this.members.values()].find(leads));
    return { ...leader, epoch: must(leader.recorder.leaders.at(-1)).epoch };
  }

  replicatedToAll(value: string): Promise<void> {
    return this.until(() => [...this.members.values()].every(({ recorder }) => recorder.values.includes(value)));
  }

  #transportOf(id: number): Transport {
    const { transport } = this;
    return {
      send: (call) =>
        transport.unreachable.has(9090 + id) ? Promise.reject(new Error('the network is down')) : transport.send(call),
    };
  }
}

export function staticVoters(...ids: number[]): QuorumSource {
  return { kind: 'static', voters: ids.map((id) => ({ id, host: 'localhost', port: 9090 + id })) };
}
