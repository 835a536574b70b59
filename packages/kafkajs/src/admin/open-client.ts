/** Gives the admin operations access to the underlying client. */
import type { Kafka } from '@tidelog/client';

/** The client, connected if it is not. */
export type OpenClient = () => Promise<Kafka>;
