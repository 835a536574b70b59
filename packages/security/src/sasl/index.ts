/** The SASL mechanisms. The client imports this entry point, which loads nothing of the broker. */
export { bearerClient, plainClient, scramClient } from './client-mechanisms.ts';
export {
  credentialOf,
  scramMechanisms,
  scramNumbers,
  storedIterations,
  type ScramMechanism,
} from './core/scram-messages.ts';
export { TokenSecret } from './delegation-tokens.ts';
export { saltedPassword, scramCredential, scramHashes } from './scram-hashes.ts';
export type { TokenVerdict } from './server-mechanisms.ts';
