import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

/** The Java version of round-trip.ts. Usage: RoundTrip BOOTSTRAP TOPIC */
public class RoundTrip {
    public static void main(String[] args) throws InterruptedException {
        String topic = args[1];
        Map<String, Object> settings = Map.of("bootstrap.servers", args[0], "group.id", topic);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        for (int count = 0; ; count++) {
            producer.send(new ProducerRecord<>(topic, count % 3, null, "" + System.currentTimeMillis()));
            for (var record : consumer.poll(Duration.ofMillis(100))) {
                System.out.println("received " + record.partition() + " " + record.value());
            }
            Thread.sleep(100);
        }
    }
}
