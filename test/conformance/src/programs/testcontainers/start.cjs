// Usage: start.cjs IMAGE. Starts the image, and runs check.sh against it.
const { execFileSync } = require('node:child_process');
const { KafkaContainer } = require('@testcontainers/kafka');

async function main(image) {
  await using kafka = await new KafkaContainer(image).start();
  // With any image, start() waits only for the module's own placeholder script. kcat would not retry.
  await kafka.exec(['timeout', '120', 'sh', '-c', 'until /etc/kafka/docker/health; do sleep 0.2; done']);
  execFileSync('sh', ['check.sh', `${kafka.getHost()}:${kafka.getMappedPort(9093)}`], { stdio: 'inherit' });
}

void main(process.argv[2]);
