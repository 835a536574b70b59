/** One direction of a mirror, as its operator sees it. Whenever a command reports success, the oracle must agree. */
import { isDeepStrictEqual } from 'node:util';
import { flattenPartitions, nestPartitions, type Kafka } from '@tidelog/client';
import { must, type Millis } from '@tidelog/base';
import { cutOver, mirrorStatus, verifyMirror, type MirrorOptions } from '@tidelog/mirror';
import { Violation } from '../violation.ts';
import { ClientProcess } from './client-process.ts';
import { compactedTopic, readRecords, type GroupOffsets, type StoredRecord } from './copy-history.ts';
import { MirrorNemesis } from './mirror-faults.ts';
import { MirrorHost, type MirrorSetup } from './mirror-host.ts';
import { groups, movingGroup, SourceWorkload } from './source-workload.ts';

const pollMs: Millis = 1000;
const finishWithinMs: Millis = 45_000;
/** The faults outlast the workload, so that a late request can follow the last regular one. */
const idleFaultMs: Millis = 2000;

export class MirrorRun {
  readonly workload: SourceWorkload;
  readonly #setup: MirrorSetup;
  readonly #operator: ClientProcess;
  readonly #host: MirrorHost;
  readonly #nemesis: MirrorNemesis;
  readonly #source: Kafka;
  readonly #target: Kafka;
  /** The target offsets at which the moving group has resumed, and those that it has committed there. */
  #move: { readonly resumed: GroupOffsets; readonly committed: GroupOffsets } | undefined;

  constructor(setup: MirrorSetup, injected: Map<string, number>) {
    const { source, target, history, scenario, random } = setup;
    this.#setup = setup;
    this.#operator = new ClientProcess(target, 'operator', random.fork());
    this.#source = this.#operator.connect(source);
    this.#target = this.#operator.connect(target);
    this.workload = new SourceWorkload(this.#source, history, scenario, random.fork());
    this.#nemesis = new MirrorNemesis(setup, injected);
    this.#host = new MirrorHost(setup, (process, event) => this.#nemesis.onSent(this.#host, process, event));
  }

  /** Runs the workload and the mirror under faults, and then heals the faults. */
  async copy(faultMs: Millis): Promise<void> {
    const { scenario, random } = this.#setup;
    const moves = !scenario.merge && !scenario.hasLateRequests && random.next() < 0.6;
    this.#host.start();
    await Promise.all([
      this.workload.run(faultMs),
      moves ? this.#operator.sleep(faultMs * random.next()).then(() => this.#moveGroup(faultMs)) : undefined,
      this.#operator.sleep(faultMs + idleFaultMs).then(() => this.#nemesis.heal()),
    ]);
  }

  /** Waits until `status` reports a complete copy, and checks the target. */
  async finish(): Promise<void> {
    const nodes = [...this.#setup.source.nodes, ...this.#setup.target.nodes];
    await this.#until('the copy is complete', finishWithinMs, async () => {
      if (nodes.some(({ state }) => state !== 'up')) return 'a node is down';
      if (this.#host.processes.length !== 1) return `${this.#host.processes.length} processes are running`;
      const status = await this.#command(mirrorStatus);
      const isWaiting = status.groups.some(({ state }) => state === 'waiting');
      return status.lag !== 0 || status.problems.length > 0 || isWaiting ? JSON.stringify(status) : undefined;
    });
    await this.#check();
  }

  /** Cuts over, possibly with a backlog or after a killed attempt. Returns the target's records. */
  async cutOver(): Promise<StoredRecord[]> {
    const { random, target, history, scenario } = this.#setup;
    target.note('the cutover begins');
    if (random.next() < 0.5) for (const process of this.#host.processes) this.#host.kill(process);
    await this.workload.burst();
    // The markers of the last transaction follow its acknowledgment, and would count as writes.
    await this.#operator.sleep(pollMs);
    if (random.next() < 0.3) await this.#interruptCutover();
    const { problems, warnings } = await this.#command(cutOver);
    if (problems.length > 0) throw new Violation('false problem', `cutover: ${problems.join('; ')}`);
    const copies = await this.#check();
    history.checkOffsetWarning(warnings, copies);
    await this.#runPrintedDeletions(warnings);
    if (scenario.targetHasGaps) await this.#checkStartsAndEnds();
    const verified = await this.#command(verifyMirror);
    if (verified.problems.length > 0) throw new Violation('false problem', `verify: ${verified.problems.join('; ')}`);
    return copies;
  }

  /** Only these commands may be needed to make the start offsets equal. */
  async #runPrintedDeletions(warnings: readonly string[]): Promise<void> {
    const commands = warnings.join().matchAll(/"tidelog topics delete-records (\S+):(\d+) --before (\d+)"/g);
    for (const [, topic, partition, offset] of commands) {
      await this.#target.admin.deleteRecords({ [must(topic)]: { [Number(partition)]: Number(offset) } });
    }
  }

  async #checkStartsAndEnds(): Promise<void> {
    for (const spec of ['earliest', 'latest'] as const) {
      const topics = this.workload.topics.filter((topic) => spec === 'latest' || topic !== compactedTopic);
      const specs = Object.fromEntries(topics.map((topic) => [topic, spec]));
      const [expected, found] = await this.#command(({ source, target }) =>
        Promise.all([source.admin.listOffsets(specs), target.admin.listOffsets(specs)]),
      );
      if (!isDeepStrictEqual(found, expected))
        throw new Violation('offset changed', JSON.stringify({ spec, expected, found }));
    }
  }

  /** Kills a cutover at a random one of its writes. */
  async #interruptCutover(): Promise<void> {
    const { source, target, random } = this.#setup;
    const process = new ClientProcess(target, 'operator', random.fork());
    const interrupted = Promise.withResolvers<void>();
    const kafka = process.connect(target, {
      requestListener: {
        onCompleted: ({ api }) => {
          if (/Produce|EndTxn|Commit|Alter/.test(api.name) && random.next() < 0.1) interrupted.resolve();
        },
      },
    });
    await Promise.race([cutOver(this.#host.optionsOf(process.connect(source), kafka)), interrupted.promise]);
    target.note('the cutover is killed');
    process.kill();
  }

  /** Stops a group, and resumes it on the target as soon as `status` allows that. */
  async #moveGroup(faultMs: Millis): Promise<void> {
    await this.workload.stopMovingGroup();
    if (Object.keys(await offsetsOf(this.#source, movingGroup)).length === 0) return;
    await this.#until('the group is ready', faultMs + finishWithinMs, async () => {
      const status = await this.#command(mirrorStatus);
      const isReady = status.groups.some(({ group, state }) => group === movingGroup && state === 'ready');
      return isReady ? undefined : JSON.stringify(status);
    });
    this.#setup.target.note('the group moves');
    const { admin } = this.#target;
    const resumed = await offsetsOf(this.#target, movingGroup);
    await this.#operator.sleep(pollMs);
    const ends = await this.#targetEnds(resumed);
    const committed = nestPartitions(ends, ({ value }) => ({ offset: value, metadata: 'moved' }));
    await admin.alterConsumerGroupOffsets(movingGroup, committed);
    this.#move = { resumed, committed };
  }

  async #targetEnds(offsets: GroupOffsets) {
    const specs = nestPartitions(flattenPartitions(offsets), () => 'latest' as const);
    return flattenPartitions(await this.#target.admin.listOffsets(specs));
  }

  async #check(): Promise<StoredRecord[]> {
    const { history, scenario } = this.#setup;
    const copies = await this.#command(({ target }) => readRecords(target, this.workload.topics));
    history.checkRecords(copies, this.#setup.target.exempt);
    for (const group of scenario.merge ? [] : groups) {
      const current = await offsetsOf(this.#target, group);
      const move = group === movingGroup ? this.#move : undefined;
      history.checkGroup(group, await offsetsOf(this.#source, group), move?.resumed ?? current, copies);
      for (const { topic, partition, value: end } of await this.#targetEnds(current)) {
        if (must(current[topic]?.[partition]).offset > end)
          throw new Violation('group not at its next record', `${group} is after the end of ${topic}-${partition}`);
      }
      if (move !== undefined && !isDeepStrictEqual(current, move.committed))
        throw new Violation('moved group overwritten', JSON.stringify({ ...move, current }));
    }
    return copies;
  }

  /** Runs a command in a new process, which has no cached metadata. */
  async #command<Result>(command: (options: MirrorOptions) => Promise<Result>): Promise<Result> {
    const { source, target, random } = this.#setup;
    const process = new ClientProcess(target, 'operator', random.fork());
    const result = await command(this.#host.optionsOf(process.connect(source), process.connect(target)));
    process.kill();
    return result;
  }

  /** Polls until `obstacleOf` returns no reason to wait. */
  async #until(what: string, withinMs: Millis, obstacleOf: () => Promise<string | undefined>): Promise<void> {
    const { scheduler } = this.#setup.target;
    for (const deadline = scheduler.now + withinMs; ;) {
      await this.#operator.sleep(pollMs);
      const obstacle = await obstacleOf();
      if (obstacle === undefined) return;
      if (scheduler.now > deadline) throw new Violation('liveness', `timed out waiting until ${what}: ${obstacle}`);
    }
  }
}

async function offsetsOf({ admin }: Kafka, group: string): Promise<GroupOffsets> {
  return (await admin.listConsumerGroupOffsets([group]))[group] ?? {};
}
