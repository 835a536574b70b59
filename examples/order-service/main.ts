import { once } from 'node:events';
import { startService } from './service.ts';

const { KAFKA_BOOTSTRAP_SERVERS = 'localhost:9092', PORT = '3000' } = process.env;
const signals = [once(process, 'SIGTERM'), once(process, 'SIGINT')];
await using service = await startService(KAFKA_BOOTSTRAP_SERVERS, Number(PORT));
console.log(service.url);
await Promise.race([service.running, ...signals]);
