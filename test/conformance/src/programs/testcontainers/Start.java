import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** Usage: Start IMAGE REPLACED_IMAGE. Starts the image, and runs check.sh against it. */
public class Start {
    public static void main(String[] args) throws Exception {
        var image = DockerImageName.parse(args[0]).asCompatibleSubstituteFor(args[1]);
        try (var kafka = args[1].equals("apache/kafka") ? new KafkaContainer(image) : new ConfluentKafkaContainer(image)) {
            kafka.start();
            var bootstrap = kafka.getHost() + ":" + kafka.getMappedPort(9092);
            new ProcessBuilder("sh", "check.sh", bootstrap).inheritIO().start().waitFor();
        }
    }
}
