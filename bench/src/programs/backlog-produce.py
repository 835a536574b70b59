"""The workload of backlog-produce.ts for librdkafka. Takes the job and the settings as JSON, and prints the `Work`."""
import json
import os
import sys
import time

from confluent_kafka import KafkaException, Producer

job, settings = map(json.loads, sys.argv[1:])
value = os.urandom(1024)
max_outstanding = 16 * 1024


def on_failure(error, _message):
    raise KafkaException(error)


def produce_for(ms):
    """Returns the number of records that were acknowledged in that time."""
    ends_at = time.monotonic() + ms / 1000
    queued = len(producer)
    while time.monotonic() < ends_at:
        for _ in range(max_outstanding - len(producer)):
            producer.produce(job["topic"], value)
            queued += 1
        producer.poll(0.005)
    return queued - len(producer)


# A Python callback for every acknowledged record would limit the rate.
reports = {"on_delivery": on_failure, "delivery.report.only.error": True}
producer = Producer({"bootstrap.servers": job["bootstrap"], "acks": "all", **reports, **settings})
for _ in range(512):
    producer.produce(job["topic"], value)
producer.flush()
produce_for(job["leadInMs"])
started_at, cpu_before = time.monotonic(), time.process_time()
count = produce_for(job["durationMs"]) * len(value)
seconds, cpu_seconds = time.monotonic() - started_at, time.process_time() - cpu_before
producer.flush()
print(json.dumps({"count": count, "seconds": seconds, "cpuSeconds": cpu_seconds}))
