export { TestWorld } from './test-world.ts';
export { addHole } from './holes.ts';
