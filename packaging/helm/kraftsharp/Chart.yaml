apiVersion: v2
name: kraftsharp
description: A Kafka cluster with a console and a schema registry, without a JVM and without an operator
version: 1.0.0
appVersion: 1.0.0
kubeVersion: ">=1.28.0-0"
keywords: [kafka, kraft, streaming]
