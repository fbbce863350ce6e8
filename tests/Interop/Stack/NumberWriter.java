import java.util.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Sends the numbers of each line of its input, and ends if a send fails. The odd ones have the schema id 1 in a header.
 * Arguments: BOOTSTRAP TOPIC
 */
public final class NumberWriter {
    public static void main(String[] args) {
        var producer = new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", args[0], "delivery.timeout.ms", 300000),
            new StringSerializer(), new StringSerializer());
        for (var lines = new Scanner(System.in); lines.hasNextLine(); System.out.println("sent")) {
            for (String number : lines.nextLine().split(" ")) {
                var record = new ProducerRecord<>(args[1], number, number);
                if (Long.parseLong(number) % 2 == 1) {
                    record.headers().add("__value_schema_id", new byte[] {0, 0, 0, 0, 1});
                }
                producer.send(record, (result, error) -> {
                    if (error != null) {
                        error.printStackTrace();
                        Runtime.getRuntime().halt(1);
                    }
                });
            }
        }
    }
}
