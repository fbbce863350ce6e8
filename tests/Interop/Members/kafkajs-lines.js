// kafkajs-lines.js LIBRDKAFKA-FILE TOPIC [COUNT]: produces the standard input, or prints COUNT distinct records.
const fs = require('fs');
const { Kafka, logLevel } = require('kafkajs');
const [file, topic, count] = process.argv.slice(2);
const config = Object.fromEntries(fs.readFileSync(file, 'utf8').split('\n').map(line => line.split('=')));

async function oauthBearerProvider() {
  const login = btoa(`${config['sasl.oauthbearer.client.id']}:${config['sasl.oauthbearer.client.secret']}`);
  const response = await fetch(config['sasl.oauthbearer.token.endpoint.url'], { headers: { authorization: `Basic ${login}` } });
  return { value: (await response.json()).access_token };
}

const kafka = new Kafka({
  brokers: config['bootstrap.servers'].split(','),
  ssl: { ca: fs.readFileSync(config['ssl.ca.location']) },
  sasl: {
    mechanism: config['sasl.mechanism'], username: config['sasl.username'], password: config['sasl.password'], oauthBearerProvider,
  },
  connectionTimeout: 30000,
  retry: { retries: count ? 8 : 100, maxRetryTime: 1000 },
  logLevel: logLevel.NOTHING,
});

async function produce() {
  const producer = kafka.producer();
  await producer.connect();
  let rest = '', sends = 0;
  for await (const chunk of process.stdin) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop();
    // One partition for each send: see docs/reference/tested-with.md, "Bugs of other clients".
    const partition = sends++ % 3;
    await producer.send({ topic, messages: lines.map(value => ({ value, partition })) });
  }
}

async function read() {
  const consumer = kafka.consumer({ groupId: topic }), values = [];
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await new Promise((done, fail) => {
    consumer.on(consumer.events.CRASH, ({ payload }) => (payload.restart ? console.error(payload.error) : fail(payload.error)));
    consumer.run({
      eachBatch: async ({ batch }) => {
        batch.messages.forEach(message => values.push(`${message.value}\n`));
        if (new Set(values).size >= count) process.stdout.write(values.join(''), done);
      },
    }).catch(fail);
  });
}

(count ? read() : produce()).then(() => process.exit(0), error => { console.error(error); process.exit(1); });
