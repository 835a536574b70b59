/**
 * Runs text scenarios, in the style of etcd/raft's data-driven tests. Each block has commands, a `----` line and the
 * expected trace. With TIDELOG_REWRITE_TRACES=1 the test rewrites the file instead of comparing it.
 *
 *   cluster <members> <voters>      creates a dynamic quorum with all members stopped
 *   static <members> <voters>       creates a static quorum, without directory IDs (kraft.version 0)
 *   majority-bootstrap              sets controller.quorum.majority.bootstrap.enable for the next quorum
 *   start <id>... | crash <id>... | shutdown <id>...
 *   run <ms>                        advances virtual time
 *   quiet <ms>                      advances virtual time without tracing
 *   replace <id>...                 crashes members and restarts them with empty disks
 *   propose <id> <value>            appends a record on the leader
 *   isolate <id>... | heal          partitions members from all others | removes all network partitions
 *   snapshot <id>                   snapshots the committed records and deletes the log before the snapshot
 *   add <leader> <id>               adds a voter
 *   remove <leader> <id>            removes a voter
 *   state                           prints one line per member
 */
import { raftInvariants } from './invariants.ts';
import type { CoreConfig } from '../core/member.ts';
import { SimQuorum } from './sim-quorum.ts';

export function runScenario(text: string, config: CoreConfig): string {
  const runner = new ScenarioRunner(config);
  const out: string[] = [];
  let inOutput = false;
  let commands: string[] = [];
  for (const line of text.trimEnd().split('\n')) {
    if (line === '----') {
      out.push(line, ...runner.run(commands));
      commands = [];
      inOutput = true;
    } else if (inOutput) {
      if (line !== '') continue;
      inOutput = false;
      out.push(line);
    } else {
      if (line !== '' && !line.startsWith('#')) commands.push(line);
      out.push(line);
    }
  }
  return `${out.join('\n')}\n`;
}

class ScenarioRunner {
  #config: CoreConfig;
  #cluster: SimQuorum | undefined;
  #lines: string[] = [];
  #isQuiet = false;

  constructor(config: CoreConfig) {
    this.#config = config;
  }

  run(commands: readonly string[]): string[] {
    this.#lines = [];
    for (const command of commands) this.#execute(command);
    return this.#lines.length > 0 ? this.#lines : ['ok'];
  }

  #execute(command: string): void {
    const [name = '', ...args] = command.split(' ');
    const numbers = args.map(Number);
    const [first = 0, second = 0] = numbers;
    if (name === 'majority-bootstrap') {
      this.#config = { ...this.#config, majorityBootstrap: true };
      return;
    }
    if (name === 'cluster' || name === 'static') {
      this.#cluster = this.#createCluster({ members: first, voters: second, isStatic: name === 'static' });
      return;
    }
    const cluster = this.#cluster;
    if (cluster === undefined) throw new Error('a scenario must begin with `cluster` or `static`');
    switch (name) {
      case 'start':
        return numbers.forEach((id) => cluster.start(id));
      case 'crash':
        return numbers.forEach((id) => cluster.crash(id));
      case 'replace':
        return numbers.forEach((id) => replaceDisk(cluster, id));
      case 'shutdown':
        return numbers.forEach((id) => cluster.step(cluster.member(id), { kind: 'shutdownRequested' }));
      case 'run':
        return cluster.runUntil(cluster.now + first);
      case 'quiet':
        this.#isQuiet = true;
        cluster.runUntil(cluster.now + first);
        this.#isQuiet = false;
        return;
      case 'propose':
        if (cluster.propose(cluster.member(first), args[1]) === undefined)
          this.#lines.push(`${first} is not the leader`);
        return;
      case 'isolate':
        return numbers.forEach((id) => isolate(cluster, id));
      case 'heal':
        return cluster.blockedLinks.clear();
      case 'snapshot':
        return cluster.snapshot(cluster.member(first), true);
      case 'add':
      case 'remove':
        return this.#changeVoters(cluster, name, first, second);
      case 'state':
        return this.#describe(cluster);
      default:
        throw new Error(`unknown command: ${command}`);
    }
  }

  #createCluster(shape: { members: number; voters: number; isStatic: boolean }): SimQuorum {
    const trace = (line: string): void => {
      if (!this.#isQuiet && !isRoutine(line)) this.#lines.push(line);
    };
    return new SimQuorum({ seed: 1, ...shape, config: this.#config, invariants: raftInvariants(), trace });
  }

  #changeVoters(cluster: SimQuorum, name: 'add' | 'remove', leaderId: number, id: number): void {
    const voter = cluster.member(id).key;
    const endpoints = [{ name: 'CONTROLLER', host: `n${id}`, port: 9093 }];
    const onResponse = ({ error }: { error: number }): void =>
      void this.#lines.push(`      ${name} ${id}: error ${error}`);
    const leader = cluster.member(leaderId);
    if (name === 'remove') cluster.request(leader, { kind: 'removeVoter', voter }, onResponse);
    else {
      const request = { voter, endpoints, timeoutMs: 1000, ackWhenCommitted: true };
      cluster.request(leader, { kind: 'addVoter', ...request }, onResponse);
    }
  }

  #describe({ members }: SimQuorum): void {
    for (const { id, core } of members) {
      if (core === undefined) this.#lines.push(`${id} down`);
      else {
        const { role, log, leaderId } = core;
        const voters = log.voters.voters.map((voter) => voter.id).join(',');
        const range = `${log.startOffset}..${log.endOffset}@${log.lastEpoch}`;
        const line = `${id} ${role.role} epoch=${role.epoch} leader=${leaderId} log=${range} hw=${log.highWatermark}`;
        this.#lines.push(`${line} voters=${voters}`);
      }
    }
  }
}

/** Returns true for Fetch requests and empty Fetch responses, which would flood the trace. */
function isRoutine(line: string): boolean {
  return / (?:send fetch epoch|respond fetch hw=-?\d+$)/.test(line);
}

function replaceDisk(cluster: SimQuorum, id: number): void {
  const member = cluster.member(id);
  cluster.crash(id);
  member.replaceDisk(member.key.directoryId);
  cluster.start(id);
}

function isolate({ members, blockedLinks }: SimQuorum, id: number): void {
  for (const other of members) {
    blockedLinks.add(`${id}>${other.id}`);
    blockedLinks.add(`${other.id}>${id}`);
  }
}
