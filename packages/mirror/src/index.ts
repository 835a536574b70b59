/** The operations of `tidelog mirror`. See docs/design/mirror.md. */
export type { Findings } from './core/problems.ts';
export { cutOver } from './cutover.ts';
export { planMirror, type MirrorPlan } from './dry-run.ts';
export { runMirror, TakenOverError } from './mirror.ts';
export type { MirrorOptions } from './options.ts';
export { forceCutOver } from './standby.ts';
export { mirrorStatus, type MirrorStatus } from './status.ts';
export { verifyMirror, type Verification } from './verify.ts';
