// Usage: start.cjs IMAGE. Starts the image, and runs check.sh against it.
const { execFileSync } = require('node:child_process');
const { KafkaContainer } = require('@testcontainers/kafka');

async function main(image) {
  await using kafka = await new KafkaContainer(image).start();
  execFileSync('sh', ['check.sh', `${kafka.getHost()}:${kafka.getMappedPort(9093)}`], { stdio: 'inherit' });
}

void main(process.argv[2]);
