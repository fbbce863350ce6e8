import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

// Prints all that a consumer sees of some topics, under both isolation levels: the bounds of each partition, and each
// field of each record. An empty line follows each cluster.
// Usage: java -cp KAFKA_JARS JavaReader TOPIC,... BOOTSTRAP...
public class JavaReader {
    public static void main(String[] args) {
        for (String servers : Arrays.copyOfRange(args, 1, args.length)) {
            for (String isolation : List.of("read_uncommitted", "read_committed")) {
                Map<String, Object> config = Map.of("bootstrap.servers", servers, "isolation.level", isolation);
                try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                    read(consumer, args[0].split(",")).forEach(line -> System.out.println(isolation + " " + line));
                }
            }
            System.out.println();
        }
    }

    private static List<String> read(KafkaConsumer<String, String> consumer, String[] topics) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (String topic : topics) {
            consumer.partitionsFor(topic).forEach(one -> partitions.add(new TopicPartition(topic, one.partition())));
        }
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        List<String> lines = new ArrayList<>();
        consumer.beginningOffsets(partitions)
            .forEach((one, start) -> lines.add(one + " " + start + ".." + ends.get(one)));
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        while (partitions.stream().anyMatch(one -> consumer.position(one) < ends.get(one))) {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                lines.add(record.topic() + "-" + record.partition() + "@" + record.offset()
                    + " " + record.timestampType() + " " + record.timestamp()
                    + " " + record.key() + " " + record.value() + " " + record.headers());
            }
        }
        Collections.sort(lines);
        return lines;
    }
}
