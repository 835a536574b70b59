export * from './plan.ts';
export { planMoves } from './plan-moves.ts';
