# Three nodes for development, on the ports of scripts/cluster.sh. docs/start/install.md describes the image.
name: kraftsharp-cluster
x-environment: &environment
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  # Other containers use INTERNAL, and programs on this machine use HOST.
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
  KAFKA_LOG_DIRS: /var/lib/kafka/data
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_KRAFTSHARP_ADMIN_TOKENS: admin:${KRAFTSHARP_ADMIN_TOKEN:-local}
services:
  kafka-1:
    image: kraftsharp:latest
    ports: ["127.0.0.1:19092:19092", "127.0.0.1:18080:18080", "127.0.0.1:18081:18081"]
    environment:
      <<: *environment
      KAFKA_NODE_ID: 1
      KAFKA_LISTENERS: INTERNAL://kafka-1:9094,CONTROLLER://kafka-1:9093,HOST://0.0.0.0:19092
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-1:9094,HOST://127.0.0.1:19092
      KAFKA_KRAFTSHARP_ADMIN_LISTENERS: http://0.0.0.0:18080
      KAFKA_SCHEMA_REGISTRY_LISTENERS: http://0.0.0.0:18081
    volumes: ["data-1:/var/lib/kafka/data"]
    stop_grace_period: 2m
    healthcheck:
      test: [CMD, kafka-broker-api-versions, --bootstrap-server, "kafka-1:9094"]
      interval: 2s
      retries: 30
  kafka-2:
    image: kraftsharp:latest
    ports: ["127.0.0.1:29092:29092", "127.0.0.1:28080:28080", "127.0.0.1:28081:28081"]
    environment:
      <<: *environment
      KAFKA_NODE_ID: 2
      KAFKA_LISTENERS: INTERNAL://kafka-2:9094,CONTROLLER://kafka-2:9093,HOST://0.0.0.0:29092
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-2:9094,HOST://127.0.0.1:29092
      KAFKA_KRAFTSHARP_ADMIN_LISTENERS: http://0.0.0.0:28080
      KAFKA_SCHEMA_REGISTRY_LISTENERS: http://0.0.0.0:28081
    volumes: ["data-2:/var/lib/kafka/data"]
    stop_grace_period: 2m
    healthcheck:
      test: [CMD, kafka-broker-api-versions, --bootstrap-server, "kafka-2:9094"]
      interval: 2s
      retries: 30
  kafka-3:
    image: kraftsharp:latest
    ports: ["127.0.0.1:39092:39092", "127.0.0.1:38080:38080", "127.0.0.1:38081:38081"]
    environment:
      <<: *environment
      KAFKA_NODE_ID: 3
      KAFKA_LISTENERS: INTERNAL://kafka-3:9094,CONTROLLER://kafka-3:9093,HOST://0.0.0.0:39092
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka-3:9094,HOST://127.0.0.1:39092
      KAFKA_KRAFTSHARP_ADMIN_LISTENERS: http://0.0.0.0:38080
      KAFKA_SCHEMA_REGISTRY_LISTENERS: http://0.0.0.0:38081
    volumes: ["data-3:/var/lib/kafka/data"]
    stop_grace_period: 2m
    healthcheck:
      test: [CMD, kafka-broker-api-versions, --bootstrap-server, "kafka-3:9094"]
      interval: 2s
      retries: 30
volumes:
  data-1:
  data-2:
  data-3:
