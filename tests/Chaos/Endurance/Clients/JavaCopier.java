import java.time.Duration;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

// Copies each partition of INPUT to OUTPUT exactly once, until it is killed. After an error, it exits with 1.
// Usage: java -cp KAFKA_JARS JavaCopier.java BOOTSTRAP CA_FILE INPUT OUTPUT
public class JavaCopier {
    private static final String NAME = "java-copier";

    public static void main(String[] args) {
        Properties writing = connection(args);
        writing.put("transactional.id", NAME);
        Properties reading = connection(args);
        reading.put("group.id", NAME);
        reading.put("group.instance.id", NAME); // so that a new process replaces a killed one at once
        reading.put("auto.offset.reset", "earliest");
        reading.put("enable.auto.commit", "false");
        reading.put("isolation.level", "read_committed");
        reading.put("max.poll.records", "5000");
        try {
            var producer = new KafkaProducer<>(writing, new ByteArraySerializer(), new ByteArraySerializer());
            var consumer = new KafkaConsumer<>(reading, new ByteArrayDeserializer(), new ByteArrayDeserializer());
            producer.initTransactions();
            consumer.subscribe(List.of(args[2]));
            while (true) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(200));
                if (!records.isEmpty()) {
                    producer.beginTransaction();
                    for (ConsumerRecord<byte[], byte[]> record : records) {
                        producer.send(new ProducerRecord<>(args[3], record.partition(), null, record.value()));
                    }
                    producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                    Thread.sleep(200); // so most kills hit an open transaction
                    producer.commitTransaction();
                }
            }
        } catch (Exception failed) {
            failed.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static Properties connection(String[] args) {
        Properties config = new Properties();
        config.put("bootstrap.servers", args[0]);
        config.put("security.protocol", "SSL");
        config.put("ssl.truststore.type", "PEM");
        config.put("ssl.truststore.location", args[1]);
        return config;
    }
}
