import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const url = (path: string): string => JSON.stringify(new URL(path, import.meta.url));

// Node.js accepts this option only for a whole process, so the worker cannot have it in a broker.
test('the formats parse, serialize and compare schemas without generating code', async () => {
  const script = `
    import { readFileSync } from 'node:fs';
    const { schemaJobs } = await import(${url('schema-jobs.ts')});
    const read = (file) => readFileSync(new URL(file), 'utf8').trim().split('\\n').map((line) => JSON.parse(line));
    const previous = {};
    const types = new Set();
    for (const { body, status } of read(${url('../testdata/registry-exchanges.jsonl')})) {
      if (body?.schema === undefined || body.references !== undefined || status !== 200) continue;
      const type = body.schemaType ?? 'AVRO';
      const candidate = { text: body.schema, references: [] };
      const options = { previousName: 'old', isBackward: true, isForward: true, isLenient: false };
      const results = [
        await schemaJobs.identify({ type, ...candidate }, candidate, true),
        await schemaJobs.serialize(type, candidate),
        await schemaJobs.compare(type, { candidate, previous: previous[type] ?? candidate, ...options }),
      ];
      for (const { problem } of results) if (problem !== undefined) throw new Error(problem);
      previous[type] = candidate;
      types.add(type);
    }
    console.log([...types].join());`;
  const flags = ['--disallow-code-generation-from-strings', '--conditions=source', '--input-type=module', '-e', script];
  const { stdout } = await promisify(execFile)(process.execPath, flags);
  expect(stdout.trim()).toBe('AVRO,PROTOBUF,JSON');
});
