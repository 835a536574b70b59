import type { Command, Option } from 'commander';
import { expect, test } from 'vitest';
import { createProgram } from './program.ts';

const optionsOf = (command: Command): Option[] => [...command.options, ...command.commands.flatMap(optionsOf)];
const hourByUnit: Readonly<Record<string, number>> = {
  ms: 3_600_000,
  duration: 3_600_000,
  seconds: 3600,
  minutes: 60,
  days: 1 / 24,
};

test('every option that takes a duration accepts 1h', async () => {
  const options = optionsOf(await createProgram()).filter(({ long }) => long !== '--by-duration');
  const timed = options.flatMap((option) => {
    const hour = hourByUnit[/<(\w+)>/.exec(option.flags)?.[1] ?? ''];
    const isNamedAsDuration = /(ms|timeout|interval|period|days|duration)$/.test(option.long ?? '');
    return hour !== undefined || isNamedAsDuration ? [{ option, hour }] : [];
  });
  expect(timed.length).toBeGreaterThan(10);
  for (const { option, hour } of timed) {
    expect([option.flags, Number(option.parseArg?.('1h', undefined))]).toEqual([option.flags, hour]);
  }
  const rate = options.find(({ long }) => long === '--rate');
  expect(rate?.parseArg?.('5/1h', undefined)).toEqual({ max: 5, perMs: 3_600_000 });
});

test('the help lists at most 25 commands', async () => {
  const program = await createProgram();
  expect(program.createHelp().visibleCommands(program).length).toBeLessThanOrEqual(25);
});
