namespace KRaftSharp.Tests.Interop.Engines;

/// <summary>Starts the image as users, Compose, Testcontainers and Aspire do. The engine must run on this machine.
/// </summary>
internal static class DockerRun
{
    private const string Functions = """
        d() { docker --context "$context" "$@"; }
        compose() { d compose -p $name -f "$work/compose.yaml" "$@"; }
        remove() { d rm -fv $name; d volume rm -f $name; }
        create() { d rm -fv $name; d create --pull never --name $name -p 127.0.0.1:9092:9092 "$@"; }
        start() { d start $name; soon "d logs $name 2>&1 | has 'from RECOVERY to RUNNING'"; }
        stop() { d stop -t 60 $name; [ $(d wait $name) = 0 ]; }
        client() { timeout 90 kcat -q -m 60 -b 127.0.0.1:${port:-9092} -t check "$@"; }
        write() { echo hello | client -P; }
        reads() { [ "$(client -C -e)" = hello ]; }
        serves() { create "$@"; start; write; reads; stop; }
        keeps() { serves "$@"; create "$@"; start; reads; remove; }
        refuses() { create "${@:2}"; d start -a $name 2>&1 | has "$1"; }
        """;

    private static readonly (string Title, string Commands)[] Steps =
    [
        ("help, health checks, and a stop during the start", """
            d run --rm --pull never $image --help | has topics
            create $image; start
            soon "d inspect -f '({{.State.Health.Status}})' $name | has '(healthy)'"
            d exec $name sh -ec 'cub kafka-ready -b localhost:9092 1 60; nc -z localhost 9092
              ub kafka-ready 1 60 --bootstrap-servers=localhost:9092; ! cub kafka-ready -b localhost:9092 2 1'
            create --env=KAFKA_{NODE_ID=1,PROCESS_ROLES=broker,CONTROLLER_{LISTENER_NAMES=C,QUORUM_VOTERS=2@[::1]:1}} \
              $image
            d start $name; d stop $name; [ $(d wait $name) != 137 ]
            d start $name; d exec $name /etc/kafka/docker/healthy | has 'does not serve'
            """),
        ("a volume at each known folder keeps the records, for any user and with a read-only root", """
            for folder in /var/lib/kafka{,/data} /tmp/{kafka,kraft-combined}-logs /bitnami; do
              keeps -v $name:$folder --user 501:20 --read-only $image
            done
            """),
        ("a folder that cannot be written, or that a volume covers, names its remedy", """
            refuses 'chown -R 1000' -e KAFKA_LOG_DIRS=/usr/data $image
            refuses 'Mount a writable volume' -v $name:/var/lib/kafka/data:ro $image
            refuses 'not in your volume' -v $name:/var/lib/kafka -e KAFKA_LOG_DIRS=/var/lib/kafka/data $image
            refuses 'not in your volume' -v $name:/var/lib/kafka/data -e KAFKA_LOG_DIRS=/tmp/kafka-logs $image; remove
            """),
        ("a recreated service of the previous release keeps its anonymous volume", """
            up() {
              echo "services: {kafka: {image: '$1', ports: ['127.0.0.1:9092:9092'], pull_policy: never,
                environment: [KAFKA_NUM_PARTITIONS=1]}}" >"$work/compose.yaml"
              compose up --force-recreate --wait; soon 'client -L'
            }
            up $old_image; write; up $image; reads; compose down -v
            """),
        ("our Compose files", """
            for case in one-node:9092 three-nodes:19092; do
              port=${case#*:}
              sed "s|kraftsharp:latest|$image|" packaging/compose/${case%:*}.yaml >"$work/compose.yaml"
              compose up --wait; write; compose down; compose up --wait; reads; compose down -v
            done
            """),
        ("a mounted file is used, or refused in the wrong place", """
            sed '$a log.dirs=/tmp/mine' packaging/image/server.properties | install -m 444 /dev/stdin "$work/file"
            serves -v "$work/file:/mnt/shared/config/server.properties" $image; d diff $name | has /tmp/mine/check-0
            refuses 'Mount your file at' -v "$work/file:/opt/kafka/config/server.properties:ro" $image
            """),
        ("Aspire's variables, confluent-local's defaults, and Kafka's quickstart", """
            serves -e KAFKA_LISTENERS=PLAINTEXT://localhost:29092,CONTROLLER://localhost:29093,HOST://0.0.0.0:9092 \
              -e KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT \
              -e KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:29092,HOST://localhost:9092 $image
            serves $image /etc/confluent/docker/run
            serves -w /opt/kafka $image sh -ec '
              bin/kafka-storage.sh format --standalone -t "$(kafka-storage random-uuid)" -c config/server.properties
              exec bin/kafka-server-start.sh config/server.properties'
            """),
        ("Testcontainers' command and script", """
            create -e KAFKA_LISTENERS=PLAINTEXT://:9092,BROKER://:9093,CONTROLLER://:9094 \
              -e KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT \
              --env=KAFKA_{INTER_BROKER_LISTENER_NAME=BROKER,{BROKER,NODE}_ID=1,PROCESS_ROLES=broker\,controller} \
              --env=KAFKA_CONTROLLER_{LISTENER_NAMES=CONTROLLER,QUORUM_VOTERS=1@localhost:9094} \
              --entrypoint /bin/sh $image -c 'while [ ! -f /script ]; do sleep 0.1; done; /script'
            echo '#!/bin/bash
              export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://127.0.0.1:9092,BROKER://localhost:9093
              exec /etc/kafka/docker/run' | install /dev/stdin "$work/script"
            d cp "$work/script" $name:/; start; write; reads; stop
            """),
        ("TLS from /etc/kafka/secrets", """
            cd "$work"; umask 022; mkdir secrets; echo changeit >secrets/password
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=a -addext subjectAltName=IP:127.0.0.1,DNS:localhost \
              -keyout key.pem -out ca.pem
            openssl pkcs12 -export -in ca.pem -inkey key.pem -passout file:secrets/password >secrets/node.p12
            printf '%s\n' security.protocol=ssl ssl.{ca.location=ca.pem,endpoint.identification.algorithm=none} >client
            KCAT_CONFIG=client serves -e KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9093,SSL://localhost:9092 \
              -e KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,SSL:SSL -v "$PWD/secrets:/etc/kafka/secrets" \
              --env=KAFKA_SSL_{KEYSTORE_FILENAME=node.p12,{KEY,KEYSTORE}_CREDENTIALS=password} $image
            """),
        ("Bitnami's variables, volume and user", """
            bitnami=(--env=KAFKA_CFG_{NODE_ID=0,PROCESS_ROLES=controller\,broker,LISTENERS=A://:9092\,C://:9093}
              --env=KAFKA_CFG_CONTROLLER_{QUORUM_VOTERS=0@localhost:9093,LISTENER_NAMES=C}
              -e KAFKA_CFG_INTER_BROKER_LISTENER_NAME=A
              --env=KAFKA_CFG_{ADVERTISED_LISTENERS=A://localhost:9092,SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN}
              -e KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=A:SASL_PLAINTEXT,C:PLAINTEXT -v $name:/bitnami/kafka
              --env=KAFKA_CLIENT_{USERS=app,PASSWORDS=secret} $image /opt/bitnami/scripts/kafka/{entrypoint,run}.sh)
            export KCAT_CONFIG=$work/client
            printf '%s\n' security.protocol=sasl_plaintext sasl.{mechanisms=PLAIN,username=app,password=secret} \
              >"$KCAT_CONFIG"
            serves --user 1001 "${bitnami[@]}"; refuses 'user: "1001"' "${bitnami[@]}"
            create --user 1001 "${bitnami[@]}"; start; reads
            """),
    ];

    public static async Task RunAsync(string context, string image, string oldImage)
    {
        using EngineShell shell = new(context, image, oldImage, Functions);
        try
        {
            foreach ((string title, string commands) in Steps)
            {
                await shell.StepAsync(title, commands);
            }
        }
        finally
        {
            await shell.RunAsync("remove || :; compose down -v || :");
        }
    }
}
