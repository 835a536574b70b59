"""Usage: start.py IMAGE [kraft]. Starts the image, and runs check.sh against it."""
import subprocess
import sys

from testcontainers.kafka import KafkaContainer

container = KafkaContainer(sys.argv[1])
with container.with_kraft() if "kraft" in sys.argv else container as kafka:
    subprocess.run(["sh", "check.sh", kafka.get_bootstrap_server()], check=True)
