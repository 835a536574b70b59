import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Chunks, NodeClock } from '@tidelog/base';
import { expect, it } from 'vitest';
import type * as CallModule from './call.ts';

setFlagsFromString('--expose-gc');
setFlagsFromString('--allow-natives-syntax');
const collect = runInNewContext('gc') as () => void;
const hasFastProperties = new Function('object', 'return %HasFastProperties(object)') as (object: object) => boolean;
setFlagsFromString('--no-allow-natives-syntax');

it('a Call keeps V8 fast properties even if the first instances were garbage collected', async () => {
  // Test files share their modules, so only a new copy of the class has had no instances.
  const path = './call.ts?unused';
  const { Call } = (await import(path)) as typeof CallModule;
  const route = { clock: new NodeClock() } as CallModule.ApiRoute;
  const owner = { peer: {} } as CallModule.CallOwner;
  const open = (): CallModule.Call => {
    return new Call(route, { apiVersion: 1, correlationId: 1, clientId: '', bodyAt: 0 }, Chunks.empty, owner, 0.5);
  };
  // V8 determines the final instance size of a class after its seventh instance, so create six before the garbage
  // collections and the rest after them.
  for (let i = 0; i < 6; i++) open();
  for (let i = 0; i < 6; i++) {
    collect();
    await new Promise((resolve) => setImmediate(resolve));
  }
  for (let i = 0; i < 3; i++) open();
  expect(hasFastProperties(open())).toBe(true);
});
