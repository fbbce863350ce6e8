// What this browser remembers about a topic.
import { session } from './api.js';

/** @param {string} kind @param {string} topic */
const keyOf = (kind, topic) => `${kind} ${/** @type {{ cluster_id?: string }} */ (session).cluster_id} ${topic}`;

/** @param {string} kind @param {string} topic */
export const recall = (kind, topic) => localStorage.getItem(keyOf(kind, topic))?.split('\n') ?? [];

/** @param {string} kind @param {string} topic @param {string[]} lines */
export const remember = (kind, topic, lines) => lines.length
  ? localStorage.setItem(keyOf(kind, topic), lines.join('\n')) : localStorage.removeItem(keyOf(kind, topic));
