"""Writes or reads records with Confluent's serializers. Records and values travel as JSON in the arguments and output.

Usage: registry-serializers.py URL SCHEMAS (write VALUES | read RECORDS)
"""
import json
import sys

from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import json_format
from payment_pb2 import Payment, Refund

url, schemas, command, argument = sys.argv[1:]
client = SchemaRegistryClient({"url": url})
messages = {"payment": Payment, "refund": Refund, "line": Refund.Line, "card": Payment.Card}


def schema_of(kind):
    given = json.loads(schemas)[kind]
    references = [SchemaReference(**reference) for reference in given["references"]]
    return Schema(given["schema"], given["schemaType"], references)


def write(kind, text):
    context = SerializationContext(f"python-{kind}", MessageField.VALUE)
    if kind == "avro":
        return AvroSerializer(client, schema_of(kind))(json.loads(text), context).hex()
    if kind == "json":
        return JSONSerializer(schema_of(kind), client)(json.loads(text), context).hex()
    return ProtobufSerializer(messages[kind], client)(json_format.Parse(text, messages[kind]()), context).hex()


def read(kind, record):
    data = bytes.fromhex(record["hex"])
    context = SerializationContext(record["topic"], MessageField.VALUE)
    if kind == "avro":
        return json.dumps(AvroDeserializer(client)(data, context))
    if kind == "json":
        return json.dumps(JSONDeserializer(None, schema_registry_client=client)(data, context))
    return json_format.MessageToJson(ProtobufDeserializer(messages[kind], None, client)(data, context))


action = write if command == "write" else read
print(json.dumps({kind: action(kind, given) for kind, given in json.loads(argument).items()}))
