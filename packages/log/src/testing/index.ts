export { atEachStep, TestWorld } from './test-world.ts';
export { LogFixture } from './log-fixture.ts';
export { addHole } from './holes.ts';
