"""
Consumes through a share group with librdkafka and prints "VALUE DELIVERY_COUNT" for each delivery. It releases the
value "release" on its first delivery, rejects the value "reject" and accepts all others.
Usage: share-consumer.py BOOTSTRAP GROUP TOPIC DELIVERIES
"""

import sys

from confluent_kafka import AcknowledgeType, ShareConsumer

bootstrap, group, topic, deliveries = sys.argv[1:]
config = {"bootstrap.servers": bootstrap, "group.id": group, "share.acknowledgement.mode": "explicit"}
with ShareConsumer(config) as consumer:
    consumer.subscribe([topic])
    left = int(deliveries)
    while left > 0:
        for message in consumer.poll(0.2):
            if message.error() is not None:
                sys.exit(f"poll failed: {message.error()}")
            value, count = message.value().decode(), message.delivery_count()
            print(value, count)
            left -= 1
            if value == "reject":
                consumer.acknowledge(message, AcknowledgeType.REJECT)
            elif value == "release" and count == 1:
                consumer.acknowledge(message, AcknowledgeType.RELEASE)
            else:
                consumer.acknowledge(message, AcknowledgeType.ACCEPT)
        errors = [error for error in consumer.commit_sync().values() if error is not None]
        if errors:
            sys.exit(f"acknowledgement failed: {errors}")
