// validated.js BOOTSTRAP URLS FILE: creates FILE, and until it is deleted writes to the topics node-avro, node-json and
// node-protobuf with Confluent's serializers. Each record has a new version. Prints the records of each topic.
const fs = require('fs');
const { setTimeout: sleep } = require('timers/promises');
const { Kafka, logLevel } = require('kafkajs');
const confluent = require('@confluentinc/schemaregistry');
const { create, createFileRegistry } = require('@bufbuild/protobuf');
const { FileDescriptorProtoSchema } = require('@bufbuild/protobuf/wkt');

const [bootstrap, urls, running] = process.argv.slice(2);

function message(name, serializer) {
  const file = create(FileDescriptorProtoSchema, {
    name: 'm.proto', package: 'p', syntax: 'proto3',
    messageType: [{ name: 'First' }, { name: 'M', field: [{ name, number: 1, label: 1, type: 9 }] }],
  });
  const type = createFileRegistry(file, () => undefined).getMessage('p.M');
  serializer.registry.add(type);
  return create(type, { [name]: 'text' });
}

async function main() {
  const kafka = new Kafka({
    brokers: bootstrap.split(','), logLevel: logLevel.NOTHING, retry: { retries: 200, maxRetryTime: 1000 },
  });
  const producer = kafka.producer();
  await producer.connect();
  let count = 0;
  fs.writeFileSync(running, '');
  do {
    for (const language of ['Avro', 'Json', 'Protobuf']) {
      const [topic, field] = [`node-${language.toLowerCase()}`, `f${count}`];
      const serializer = new confluent[`${language}Serializer`](
        new confluent.SchemaRegistryClient({ baseURLs: urls.split(',') }), confluent.SerdeType.VALUE,
        { autoRegisterSchemas: true });
      const value = language === 'Protobuf' ? message(field, serializer) : { [field]: 'text' };
      await producer.send({ topic, messages: [{ value: await serializer.serialize(topic, value) }] });
      await sleep(100);
    }
    count++;
  } while (fs.existsSync(running));
  await producer.disconnect();
  console.log(count);
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
