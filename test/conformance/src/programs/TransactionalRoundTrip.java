import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

/** Like RoundTrip, but writes each record in a transaction. Usage: TransactionalRoundTrip BOOTSTRAP TOPIC */
public class TransactionalRoundTrip {
    public static void main(String[] args) throws InterruptedException {
        String topic = args[1];
        // With these timeouts, a transaction outlasts the outage, so the program needs no error handling.
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", args[0], "group.id", topic, "isolation.level", "read_committed",
            "transactional.id", topic, "transaction.timeout.ms", 600_000, "max.block.ms", 600_000);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        producer.initTransactions();
        for (int count = 0; ; count++) {
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, count % 3, null, "" + System.currentTimeMillis()));
            producer.commitTransaction();
            for (var record : consumer.poll(Duration.ofMillis(100))) {
                System.out.println("received " + record.partition() + " " + record.value());
            }
            Thread.sleep(100);
        }
    }
}
