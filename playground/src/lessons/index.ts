import { acks } from './acks.ts';
import { batching } from './batching.ts';
import { controller } from './controller.ts';
import { failover } from './failover.ts';
import { groups } from './groups.ts';
import { idempotence } from './idempotence.ts';
import { offsets } from './offsets.ts';
import { partitions } from './partitions.ts';
import { replication } from './replication.ts';
import { segments } from './segments.ts';

/** The lessons, in the order of the Concepts page. */
export const lessons = [
  partitions,
  offsets,
  batching,
  segments,
  replication,
  failover,
  acks,
  idempotence,
  groups,
  controller,
];
