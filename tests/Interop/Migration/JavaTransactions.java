import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

// Transactional producers that make no mistake: JavaTransactions BOOTSTRAP TOPIC PARTITIONS PRODUCERS
// Each transaction writes to three partitions and commits an offset, and every fifth is aborted. The program answers
// each line of its input with one line:
//   counts   the number of ended transactions of each producer, or "failed: " and the errors that have ended one
//   finish   stops the producers, and compares the topic and the offsets with what they have committed
public class JavaTransactions {
    private static final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private static final ConcurrentLinkedQueue<String> failedTransactions = new ConcurrentLinkedQueue<>();
    private static final Map<String, List<Integer>> committed = Collections.synchronizedMap(new HashMap<>());
    private static volatile boolean isStopping;
    private static String bootstrap;
    private static String topic;
    private static int partitions;
    private static AtomicIntegerArray ended;
    private static AtomicIntegerArray lastCommitted;

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        topic = args[1];
        partitions = Integer.parseInt(args[2]);
        ended = new AtomicIntegerArray(Integer.parseInt(args[3]));
        lastCommitted = new AtomicIntegerArray(ended.length());
        List<Thread> threads = IntStream.range(0, ended.length()).mapToObj(id -> new Thread(() -> run(id))).toList();
        threads.forEach(Thread::start);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String answer = ended.toString();
            if (line.equals("finish")) {
                isStopping = true;
                for (Thread thread : threads) {
                    thread.join();
                }
                answer = compare();
            }
            System.out.println(failures.isEmpty() ? answer : ("failed: " + failures).replace('\n', ' '));
        }
        Runtime.getRuntime().halt(0);
    }

    private static void run(int id) {
        Map<String, Object> config = Map.of(
            "bootstrap.servers", bootstrap, "transactional.id", "producer-" + id, "linger.ms", 0,
            "transaction.timeout.ms", 600_000, "delivery.timeout.ms", 600_000, "buffer.memory", 1 << 20);
        Random random = new Random(id);
        for (boolean isUsable = false; !isUsable; ) {
            // After a failed transaction, a new producer takes the id over, which aborts that transaction.
            try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                repeat(producer::initTransactions);
                isUsable = true;
                while (isUsable && !isStopping) {
                    isUsable = transact(producer, id, ended.get(id) + 1, random.nextInt(partitions));
                    ended.addAndGet(id, isUsable ? 1 : 0);
                }
            } catch (RuntimeException | InterruptedException error) {
                log(id, error);
                failures.add("producer " + id + ": " + error + ", " + error.getCause());
                return;
            }
        }
    }

    // Returns false if the transaction has failed before its end was asked for.
    private static boolean transact(KafkaProducer<String, String> producer, int id, int number, int first)
            throws InterruptedException {
        int[] chosen = IntStream.range(first, first + 3).map(index -> index % partitions).toArray();
        producer.beginTransaction();
        try {
            List<Future<RecordMetadata>> sends = new ArrayList<>();
            for (int partition : chosen) {
                sends.add(producer.send(new ProducerRecord<>(topic, partition, "" + id, "" + number)));
            }
            var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(number));
            repeat(() -> producer.sendOffsetsToTransaction(offsets, groupOf(id)));
            for (Future<RecordMetadata> send : sends) {
                send.get();
            }
        } catch (KafkaException | ExecutionException error) {
            log(id, error);
            failedTransactions.add(error + ", " + error.getCause());
            return false;
        }
        if (number % 5 == 0) {
            repeat(producer::abortTransaction);
            return true;
        }
        repeat(producer::commitTransaction);
        lastCommitted.set(id, number);
        for (int partition : chosen) {
            committed.computeIfAbsent(id + "@" + partition, key -> new ArrayList<>()).add(number);
        }
        return true;
    }

    // The stack shows which call has failed, and the time finds the place in the logs of the nodes.
    private static synchronized void log(int id, Exception error) {
        System.err.println(LocalDateTime.now() + " FAILED producer-" + id + ", transaction " + (ended.get(id) + 1));
        error.printStackTrace();
    }

    @SuppressWarnings("removal")
    private static ConsumerGroupMetadata groupOf(int id) {
        return new ConsumerGroupMetadata("group-" + id);
    }

    // After a timeout, the client's contract is to call again. A transaction that hangs shows in the counts.
    private static void repeat(Runnable call) {
        while (true) {
            try {
                call.run();
                return;
            } catch (TimeoutException error) {
                System.err.println(error);
            }
        }
    }

    private static String compare() throws Exception {
        List<TopicPartition> all = IntStream.range(0, partitions).mapToObj(i -> new TopicPartition(topic, i)).toList();
        Map<String, List<Integer>> read = new HashMap<>();
        Map<TopicPartition, Long> ends;
        try (KafkaConsumer<String, String> consumer = consumer("read_uncommitted")) {
            ends = consumer.endOffsets(all);
        }
        // A transaction that never ends keeps this consumer below the end of its partition.
        try (KafkaConsumer<String, String> consumer = consumer("read_committed")) {
            consumer.assign(all);
            while (all.stream().anyMatch(one -> consumer.position(one) < ends.get(one))) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(200))) {
                    read.computeIfAbsent(record.key() + "@" + record.partition(), key -> new ArrayList<>())
                        .add(Integer.parseInt(record.value()));
                }
            }
        }
        if (!read.equals(committed)) {
            failures.add("the topic differs from what was committed");
        }
        compareOffsets();
        return IntStream.range(0, ended.length()).map(ended::get).sum() + " transactions, "
            + failedTransactions.size() + " failed" + failedTransactions.stream().distinct().limit(5)
                .map(error -> " (" + error.replace('\n', ' ') + ")").reduce("", String::concat) + "; "
            + read.values().stream().mapToInt(List::size).sum() + " committed records, once and in order";
    }

    private static void compareOffsets() throws Exception {
        var stable = new ListConsumerGroupOffsetsOptions().requireStable(true);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            for (int id = 0; id < ended.length(); id++) {
                var offsets = admin.listConsumerGroupOffsets("group-" + id, stable).partitionsToOffsetAndMetadata();
                OffsetAndMetadata offset = offsets.get().get(new TopicPartition(topic, 0));
                if (offset == null || offset.offset() != lastCommitted.get(id)) {
                    failures.add("group " + id + " has " + offset + ", not " + lastCommitted.get(id));
                }
            }
        }
    }

    private static KafkaConsumer<String, String> consumer(String isolation) {
        Map<String, Object> config =
            Map.of("bootstrap.servers", bootstrap, "isolation.level", isolation, "auto.offset.reset", "earliest");
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }
}
