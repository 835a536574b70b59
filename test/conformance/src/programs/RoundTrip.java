import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

/** The Java version of round-trip.ts. Usage: RoundTrip GROUP_PROTOCOL BOOTSTRAP TOPIC */
public class RoundTrip {
    public static void main(String[] args) throws InterruptedException {
        String topic = args[2];
        Map<String, Object> settings = Map.of("bootstrap.servers", args[1], "group.id", topic, "group.protocol", args[0]);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        for (int count = 0; ; count++) {
            producer.send(new ProducerRecord<>(topic, count % 3, null, "" + System.currentTimeMillis()));
            var records = consumer.poll(Duration.ofMillis(100));
            // Fetching alone would not show that the consumer has found its coordinator.
            consumer.commitAsync((offsets, error) -> {
                if (error != null) return;
                for (var record : records) {
                    System.out.println("received " + record.partition() + " " + record.value());
                }
            });
            Thread.sleep(100);
        }
    }
}
