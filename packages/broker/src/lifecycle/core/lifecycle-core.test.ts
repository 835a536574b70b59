import { expect, test } from 'vitest';
import { LifecycleCore, type HeartbeatResponse, type LifecycleEffect, type LifecycleInput } from './lifecycle-core.ts';

function run(core: LifecycleCore, input: LifecycleInput, now: number): string[] {
  const out: LifecycleEffect[] = [];
  core.step(input, now, out);
  return out.map((effect) => (effect.kind === 'changed' ? effect.state : effect.kind));
}

function heartbeatResponse(response: Partial<HeartbeatResponse> = {}): LifecycleInput {
  return { kind: 'heartbeatCompleted', isCaughtUp: true, isFenced: false, shouldShutDown: false, ...response };
}

function saving(): LifecycleCore {
  const core = new LifecycleCore({
    heartbeatIntervalMs: 2000,
    sessionTimeoutMs: 9000,
    retryMs: 50,
    shutdownTimeoutMs: 10_000,
    shutdownWithoutControllerMs: 1000,
  });
  expect(run(core, { kind: 'started' }, 0)).toEqual(['registering', 'sendRegistration']);
  expect(run(core, { kind: 'registered', brokerEpoch: 7 }, 5)).toEqual(['saveEpoch', 'fenced']);
  return core;
}

function started(): LifecycleCore {
  const core = saving();
  expect(run(core, { kind: 'epochSaved', brokerEpoch: 7 }, 5)).toEqual([]);
  return core;
}

function running(): LifecycleCore {
  const core = started();
  expect(run(core, { kind: 'metadataApplied', offset: 7, brokerEpoch: 7 }, 6)).toEqual(['sendHeartbeat']);
  expect(run(core, heartbeatResponse(), 7)).toEqual(['running']);
  return core;
}

test('the first heartbeat is sent once the registration is applied, and the next after the interval', () => {
  const core = running();
  expect(core.nextDeadline()).toBe(2007);
  expect(run(core, { kind: 'ticked' }, 2006)).toEqual([]);
  expect(run(core, { kind: 'ticked' }, 2007)).toEqual(['sendHeartbeat']);
});

test('no heartbeat is sent before the metadata contains the registration', () => {
  const core = started();
  expect(run(core, { kind: 'metadataApplied', offset: 3, brokerEpoch: -1 }, 6)).toEqual([]);
  expect(core.nextDeadline()).toBe(Infinity);
});

test('the registration record may arrive before the registration response', () => {
  const core = new LifecycleCore({
    heartbeatIntervalMs: 2000,
    sessionTimeoutMs: 9000,
    retryMs: 50,
    shutdownTimeoutMs: 10_000,
    shutdownWithoutControllerMs: 1000,
  });
  run(core, { kind: 'started' }, 0);
  run(core, { kind: 'metadataApplied', offset: 7, brokerEpoch: 7 }, 1);
  expect(run(core, { kind: 'registered', brokerEpoch: 7 }, 2)).toEqual(['saveEpoch', 'fenced']);
  expect(run(core, { kind: 'epochSaved', brokerEpoch: 7 }, 3)).toEqual(['sendHeartbeat']);
});

test.each<LifecycleInput>([
  { kind: 'statusChanged' },
  { kind: 'controllerChanged' },
  { kind: 'controllerLost' },
  { kind: 'epochSaved', brokerEpoch: 3 },
])('no heartbeat is sent before the new epoch is saved, even after %o', (input) => {
  const core = saving();
  expect(run(core, { kind: 'metadataApplied', offset: 7, brokerEpoch: 7 }, 6)).toEqual([]);
  expect(run(core, input, 7)).toEqual([]);
});

test('a disk that hangs while the epoch is saved delays the first heartbeat for one session timeout', () => {
  const core = saving();
  run(core, { kind: 'metadataApplied', offset: 7, brokerEpoch: 7 }, 6);
  expect(core.nextDeadline()).toBe(9005);
  expect(run(core, { kind: 'ticked' }, 9005)).toEqual(['sendHeartbeat']);
});

test('a controlled shutdown does not wait for the epoch to be saved', () => {
  expect(run(saving(), { kind: 'shutdownRequested' }, 6)).toEqual(['leaving', 'sendHeartbeat']);
});

test('a broker that stays fenced sends the next heartbeat after the retry delay', () => {
  const core = started();
  run(core, { kind: 'metadataApplied', offset: 7, brokerEpoch: 7 }, 6);
  expect(run(core, heartbeatResponse({ isFenced: true }), 10)).toEqual([]);
  expect(core.nextDeadline()).toBe(60);
});

test('a running broker that is fenced or not caught up sends the next heartbeat after the retry delay', () => {
  for (const response of [{ isFenced: true }, { isCaughtUp: false }]) {
    const core = running();
    run(core, { kind: 'ticked' }, 2007);
    run(core, heartbeatResponse(response), 2010);
    expect(core.nextDeadline()).toBe(2060);
  }
});

test('a stale broker epoch makes the broker register again', () => {
  const core = running();
  run(core, { kind: 'ticked' }, 2007);
  expect(run(core, { kind: 'heartbeatFailed', mustRegister: true }, 2010)).toEqual(['registering']);
  expect(run(core, { kind: 'ticked' }, 2060)).toEqual(['sendRegistration']);
});

test('a non-retriable registration error moves the broker to the failed state', () => {
  const core = new LifecycleCore({
    heartbeatIntervalMs: 2000,
    sessionTimeoutMs: 9000,
    retryMs: 50,
    shutdownTimeoutMs: 10_000,
    shutdownWithoutControllerMs: 1000,
  });
  run(core, { kind: 'started' }, 0);
  expect(run(core, { kind: 'registrationFailed', retriable: false, detail: 'wrong cluster' }, 1)).toEqual(['failed']);
  expect(core.nextDeadline()).toBe(Infinity);
});

test('a controlled shutdown ends when the controller approves it or when it times out', () => {
  const granted = running();
  expect(run(granted, { kind: 'shutdownRequested' }, 100)).toEqual(['leaving', 'sendHeartbeat']);
  expect(run(granted, heartbeatResponse({ shouldShutDown: true }), 110)).toEqual(['stopped']);

  const ignored = running();
  run(ignored, { kind: 'shutdownRequested' }, 100);
  expect(run(ignored, { kind: 'ticked' }, 10_100)).toEqual(['stopped']);
});

test('a controlled shutdown uses a shorter timeout if the controller is unreachable', () => {
  const core = running();
  run(core, { kind: 'shutdownRequested' }, 100);
  run(core, { kind: 'heartbeatFailed', mustRegister: false }, 200);
  run(core, { kind: 'ticked' }, 250);
  run(core, { kind: 'heartbeatFailed', mustRegister: false }, 300);
  expect(run(core, { kind: 'ticked' }, 1200)).toEqual(['stopped']);
});

test('a heartbeat is sent immediately when the controller connection is lost', () => {
  const core = running();
  expect(run(core, { kind: 'controllerLost' }, 500)).toEqual(['sendHeartbeat']);
  expect(run(core, { kind: 'controllerLost' }, 501)).toEqual([]);
});

test('a heartbeat is sent immediately when the active controller changes', () => {
  const core = running();
  expect(run(core, { kind: 'controllerChanged' }, 500)).toEqual(['sendHeartbeat']);
});

test('a directory failure during a heartbeat is reported right after the response', () => {
  const core = running();
  expect(run(core, { kind: 'ticked' }, 2007)).toEqual(['sendHeartbeat']);
  expect(run(core, { kind: 'statusChanged' }, 2008)).toEqual([]);
  expect(run(core, heartbeatResponse(), 2009)).toEqual(['sendHeartbeat']);
  expect(run(core, heartbeatResponse(), 2010)).toEqual([]);
});

test('a broker counts as deposed from its fencing until it is unfenced again, but not while it starts', () => {
  const core = started();
  expect(core.wasFenced).toBe(false);
  const steps = [
    [true, 'fenced', false],
    [false, 'running', false],
    [true, 'fenced', true],
    [true, 'fenced', true],
    [false, 'running', false],
  ] as const;
  for (const [isFenced, state, wasFenced] of steps) {
    run(core, heartbeatResponse({ isFenced }), 10);
    expect([core.state, core.wasFenced]).toEqual([state, wasFenced]);
  }
});

test.each([
  ['statusChanged', false],
  ['shutdownRequested', true],
] as const)('the heartbeat after %s has the applied offset and wantShutDown=%s', (kind, wantShutDown) => {
  const core = running();
  expect(run(core, { kind: 'metadataApplied', offset: 9, brokerEpoch: 7 }, 10)).toEqual([]);
  const out: LifecycleEffect[] = [];
  core.step({ kind }, 10, out);
  expect(out.at(-1)).toEqual({ kind: 'sendHeartbeat', wantShutDown, currentMetadataOffset: 9 });
});

test("the previous process's registration causes no heartbeat", () => {
  expect(run(started(), { kind: 'metadataApplied', offset: 3, brokerEpoch: 3 }, 6)).toEqual([]);
});

test('a lost heartbeat is retried with the same broker epoch', () => {
  const core = running();
  expect(run(core, { kind: 'heartbeatFailed', mustRegister: false }, 10)).toEqual([]);
  expect([core.brokerEpoch, core.nextDeadline()]).toEqual([7, 60]);
});

test('a broker without a registration retries it after a delay, and can stop at once', () => {
  const core = running();
  run(core, { kind: 'heartbeatFailed', mustRegister: true }, 10);
  run(core, { kind: 'ticked' }, 60);
  run(core, { kind: 'registrationFailed', retriable: true, detail: '' }, 70);
  run(core, { kind: 'statusChanged' }, 70);
  run(core, { kind: 'metadataApplied', offset: 9, brokerEpoch: -1 }, 70);
  expect(core.nextDeadline()).toBe(120);
  expect([run(core, { kind: 'shutdownRequested' }, 80), core.nextDeadline()]).toEqual([['stopped'], Infinity]);
  expect(run(core, { kind: 'registered', brokerEpoch: 8 }, 90)).toEqual([]);
});

test('a stopping broker waits for the full timeout while the controller responds', () => {
  const core = running();
  run(core, { kind: 'shutdownRequested' }, 100);
  run(core, { kind: 'heartbeatFailed', mustRegister: false }, 200);
  run(core, { kind: 'ticked' }, 250);
  expect([run(core, heartbeatResponse(), 300), core.nextDeadline()]).toEqual([[], 350]);
  expect(run(core, { kind: 'shutdownRequested' }, 10_099)).toEqual(['sendHeartbeat']);
  expect(run(core, { kind: 'ticked' }, 10_100)).toEqual(['stopped']);
});

test('a stopping broker does not register again if its epoch is stale', () => {
  const core = running();
  run(core, { kind: 'shutdownRequested' }, 100);
  expect(run(core, { kind: 'heartbeatFailed', mustRegister: true }, 200)).toEqual([]);
  expect(run(core, { kind: 'ticked' }, 250)).toEqual(['sendHeartbeat']);
});

test('a new controller gets a heartbeat even while one to its predecessor is in flight', () => {
  const core = running();
  run(core, { kind: 'ticked' }, 2007);
  expect(run(core, { kind: 'controllerChanged' }, 2008)).toEqual(['sendHeartbeat']);
});
