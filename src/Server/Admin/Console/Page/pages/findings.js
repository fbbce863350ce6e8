// The findings of the health, each with its effects below it.
import { h } from '../lib/dom.js';
import { dateTime, plural } from '../lib/format.js';
import { link, note, soft } from '../ui/widgets.js';
import { healthReasons, reasonText } from '../actions/cluster.js';

/**
 * @typedef {{ status: string, code: string, message: string, examples: string[], details: string[] | undefined,
 *   cause?: string }} Reason
 * @typedef {{ reasons: Reason[], outage?: object, unreachable?: { node: number, cause: string }[] }} Health
 * @typedef {{ id: number, down_since_ms?: number }} Broker
 */

/** Names the lost nodes, if all are brokers that the cluster has given up.
 *  @param {Health} health @param {Broker[]} brokers */
function downBrokers({ outage, unreachable = [] }, brokers) {
  const lines = unreachable.map(({ node, cause }) => {
    const ms = brokers.find(broker => broker.id === node)?.down_since_ms;
    return ms && h('div', h('b', `Broker ${node} is down since ${dateTime(ms)}.`),
      ` It ${cause}. Start it, or repair the network.`);
  });
  return !outage && lines.length > 0 && lines.every(Boolean) ? lines : null;
}

/** The worst effect in one line, which opens to all. @param {Reason[]} effects */
const effectList = effects => h('details',
  h('summary', `As a result: ${(effects.find(({ status }) => status === 'Red') ?? effects[0]).message}`,
    effects.length > 1 && soft(` (and ${plural(effects.length - 1, 'more effect')})`)),
  h('ul', effects.map(effect => h('li', reasonText(effect)))));

/** @param {Health} health @param {Broker[]} brokers */
export const findings = (health, brokers) => health.reasons.filter(reason => !reason.cause).map(reason => {
  const down = reason.code === 'unreachable-nodes' ? downBrokers(health, brokers) : null;
  const effects = health.reasons.filter(({ cause }) => cause === reason.code);
  if (!down && !effects.length) return healthReasons({ reasons: [reason] });
  const listed = effects.filter(({ code }) => !down || code !== 'fenced-brokers');
  return note(down || effects.some(({ status }) => status === 'Red') ? 'bad' : 'warn', down ?? reasonText(reason),
    listed.length > 0 && effectList(listed),
    h('div', link('#/topics?show=unhealthy', 'Show the affected topics'),
      soft(' · In the manual: “A node is down” in docs/troubleshoot/symptoms.md')));
});
