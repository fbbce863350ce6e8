# One node for development. docs/start/install.md describes the image.
name: kraftsharp
services:
  kafka:
    image: kraftsharp:latest
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:8080:8080", "127.0.0.1:8081:8081"]
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      # Other containers use INTERNAL, and programs on this machine use HOST.
      KAFKA_LISTENERS: INTERNAL://kafka:9094,CONTROLLER://kafka:9093,HOST://0.0.0.0:9092
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka:9094,HOST://127.0.0.1:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,HOST:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 1
      KAFKA_KRAFTSHARP_ADMIN_LISTENERS: http://0.0.0.0:8080
      KAFKA_KRAFTSHARP_ADMIN_TOKENS: admin:${KRAFTSHARP_ADMIN_TOKEN:-local}
      KAFKA_SCHEMA_REGISTRY_LISTENERS: http://0.0.0.0:8081
    volumes: ["data:/var/lib/kafka/data"]
    stop_grace_period: 2m
    healthcheck:
      test: [CMD, kafka-broker-api-versions, --bootstrap-server, "kafka:9094"]
      interval: 2s
      retries: 30
volumes:
  data:
