import { runInThisContext } from 'node:vm';
import { expect, test } from 'vitest';
import { chunkToScript } from './chunk-to-script.ts';

/** Runs a converted chunk, and returns its exports and the modules that it has required. */
function run(source: string): { exports: Record<string, unknown>; required: string[] } {
  const exports = {};
  const required: string[] = [];
  const require = (id: string): object => {
    required.push(id);
    return { id };
  };
  const script = runInThisContext(chunkToScript('chunk.js', source)) as (...args: unknown[]) => void;
  script(exports, require, 'file:///chunk.js');
  return { exports, required };
}

test('converts imports and exports, and leaves strings unchanged', () => {
  const { exports, required } = run(
    `var text='ä😀 import("x");export{y}';import{id as a}from"./a.js";import"./b.js";import c,{id}from"node:c";` +
      `import*as d from"node:d";var url=import.meta.url;export default[a,c,id,d];export{text,url as location};// end`,
  );
  expect(exports).toEqual({
    default: ['./a.js', { id: 'node:c' }, 'node:c', { id: 'node:d' }],
    text: 'ä😀 import("x");export{y}',
    location: 'file:///chunk.js',
  });
  expect(required).toContain('./b.js');
});

test('import() loads a chunk asynchronously', async () => {
  const { exports, required } = run('var later=import("./a.js");export{later};');
  expect(required).toEqual([]);
  expect(await exports['later']).toEqual({ id: './a.js' });
});

test('the script runs in strict mode, like a module', () => {
  expect(() => run('undeclared=1')).toThrow(ReferenceError);
});

test.each(['count++', 'count=1'])('rejects an exported variable that is changed by %s', (change) => {
  expect(() => run(`var count=0;function f(){${change}}export{count,f};`)).toThrow('count is reassigned');
});

test.each(['()=>count++', 'function(){count++}', 'class{id=count++}'])('rejects an assignment in %s', (later) => {
  expect(() => run(`var count=0,f=${later};export{count,f};`)).toThrow('count is reassigned');
});

test('exports a compiled enum, whose variable is assigned at the top level', () => {
  expect(run('var E;(function(e){e.A=1})(E||(E={}));export{E};').exports).toEqual({ E: { A: 1 } });
});
