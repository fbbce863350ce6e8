import java.util.*;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.Stores;

/**
 * Writes the JSON string "NUMBER COUNT" for each number. Ten keys count in steps of ten, so the right counts are the
 * numbers again.
 * Arguments: BOOTSTRAP NAME PROTOCOL FOLDER
 */
public final class StreamsCount {
    public static void main(String[] args) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("numbers")
            .groupBy((key, number) -> "" + (Long.parseLong(number) % 10 + 1), Grouped.as("count"))
            .aggregate(
                () -> "",
                (key, number, last) -> number + " " + (last.isEmpty() ? key : Long.parseLong(last.split(" ")[1]) + 10),
                Materialized.<String, String>as(Stores.inMemoryKeyValueStore("count")).withCachingDisabled())
            .toStream().mapValues(line -> '"' + line + '"').to(args[1]);
        var streams = new KafkaStreams(builder.build(), new StreamsConfig(Map.of(
            "bootstrap.servers", args[0], "application.id", args[1], "group.protocol", args[2], "state.dir", args[3],
            "processing.guarantee", "exactly_once_v2", "commit.interval.ms", 1000, "transaction.timeout.ms", 60000,
            "repartition.purge.interval.ms", 5000,
            "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class)));
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
