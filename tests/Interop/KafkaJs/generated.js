// generated.js BOOTSTRAP URLS ROUNDS: generates schemas and records, and sends those that Confluent's serializers
// accept to the topics generated-json, generated-avro and generated-protobuf. Prints the number of records of each.
const { Kafka, logLevel } = require('kafkajs');
const confluent = require('@confluentinc/schemaregistry');
const avro = require('avsc');
const { create, createFileRegistry } = require('@bufbuild/protobuf');
const { FileDescriptorProtoSchema } = require('@bufbuild/protobuf/wkt');

const [bootstrap, urls, rounds] = process.argv.slice(2);
const registry = new confluent.SchemaRegistryClient({ baseURLs: urls.split(',') });
let state = 1, names = 0;
const below = count => (state = state * 48271 % 2147483647) % count;
const pick = (...choices) => choices[below(choices.length)];
const some = (min, make) => Array.from({ length: min + below(3) }, (_, index) => make(index));
const serializerOf = (language, options) =>
  new confluent[`${language}Serializer`](registry, confluent.SerdeType.VALUE, options);

const jsonSchema = depth => pick(
  () => ({ type: pick('string', 'integer', 'number', 'boolean'), nullable: pick(true, false) }),
  () => ({ type: 'string', pattern: '^\\w*$', maxLength: 2, nullable: true }),
  () => ({ type: 'number', multipleOf: 0.5, minimum: 0 }),
  () => ({ type: 'string', enum: ['a', null], nullable: true }),
  ...depth > 1 ? [] : [
    () => ({ type: 'array', items: jsonSchema(depth + 1), nullable: true }),
    () => ({ type: 'object', properties: { a: jsonSchema(depth + 1) }, unevaluatedProperties: false, nullable: true }),
    () => ({ [pick('anyOf', 'oneOf', 'allOf')]: some(1, () => jsonSchema(depth + 1)) }),
    () => ({ not: jsonSchema(depth + 1) })])();
const jsonValue = () => pick(
  () => pick(null, null, 'a', 'ü', '\u{1F600}\u{1F600}', 1, 1.5, -1, true),
  () => [jsonValue()], () => ({ a: jsonValue() }))();

async function* jsonRecords(topic) {
  const schema = { type: 'object', properties: { a: jsonSchema(0) } };
  const useSchemaId = await registry.register(`${topic}-value`, { schemaType: 'JSON', schema: JSON.stringify(schema) });
  const serializer = serializerOf('Json', { useSchemaId, validate: true });
  for (let i = 0; i < 20; i++) {
    yield serializer.serialize(topic, { a: jsonValue() }).catch(error => {
      if (!error.message.startsWith('Invalid message')) throw error;
    });
  }
}

const avroRecord = depth =>
  ({ type: 'record', name: `R${names++}`, fields: some(0, index => ({ name: `f${index}`, type: avroType(depth) })) });
const avroType = depth => pick(
  () => pick('null', 'boolean', 'int', 'long', 'float', 'double', 'string', 'bytes', ['null', 'string', 'int']),
  () => ({ type: 'enum', name: `E${names++}`, symbols: ['A', 'B'] }),
  () => ({ type: 'fixed', name: `F${names++}`, size: 3 }),
  ...depth > 1 ? [] : [() => avroRecord(depth + 1), () => ({ type: 'array', items: avroType(depth + 1) }),
    () => ({ type: 'map', values: avroType(depth + 1) })])();

async function* avroRecords(topic) {
  const schema = avroRecord(0), type = avro.Type.forSchema(schema);
  const useSchemaId = await registry.register(`${topic}-value`, { schemaType: 'AVRO', schema: JSON.stringify(schema) });
  for (let i = 0; i < 5; i++) yield serializerOf('Avro', { useSchemaId }).serialize(topic, type.random());
}

// Each message needs another wire type for its field 1 than its neighbours, and has maps between its nested messages.
function protobufMessage(scope, depth) {
  const name = `M${names++}`, path = `${scope}.${name}`, type = [5, 9, 1][names % 3];
  const field = [{ name: 'own', number: 1, label: 1, type }];
  const nestedType = depth > 1 ? [] : some(1, index => {
    if (below(2)) return protobufMessage(path, depth + 1);
    field.push({ name: `m${index}`, number: index + 2, label: 3, type: 11, typeName: `${path}.M${index}Entry` });
    const entry = ['key', 'value'].map((part, at) => ({ name: part, number: at + 1, label: 1, type: 9 }));
    return { name: `M${index}Entry`, field: entry, options: { mapEntry: true } };
  });
  return { name, field, nestedType };
}

async function* protobufRecords(topic) {
  const file = { name: `f${names}.proto`, package: 'p', syntax: 'proto3' };
  file.messageType = some(1, () => protobufMessage('.p', 0));
  const types = [...createFileRegistry(create(FileDescriptorProtoSchema, file), () => undefined)];
  const serializer = serializerOf('Protobuf', { autoRegisterSchemas: true, subjectNameStrategyType: 'TOPIC_RECORD' });
  for (const type of types.filter(one => one.kind === 'message')) {
    serializer.registry.add(type);
    yield serializer.serialize(topic, create(type, { own: type.field.own.scalar === 9 ? 'text' : 7 }));
  }
}

async function main() {
  const producer = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING }).producer();
  await producer.connect();
  const generators = { json: jsonRecords, avro: avroRecords, protobuf: protobufRecords };
  for (const [language, records] of Object.entries(generators)) {
    const topic = `generated-${language}`, messages = [];
    for (let round = 0; round < rounds; round++) {
      for await (const value of records(topic)) if (value) messages.push({ value });
    }
    await producer.send({ topic, messages });
    console.log(messages.length);
  }
  await producer.disconnect();
}

main().catch(error => {
  console.error(error);
  process.exit(1);
});
