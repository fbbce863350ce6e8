// Creates and updates elements. Strings always become text nodes, so no data is ever parsed as HTML.
const SVG = 'http://www.w3.org/2000/svg';
const SVG_TAGS = new Set(['svg', 'path', 'circle', 'text', 'line', 'g', 'title']);
const listeners = new WeakMap();

export const $ = id => document.getElementById(id);
const isPresent = value => value !== null && value !== undefined && value !== false;
const flatten = children => children.flat(Infinity).filter(isPresent);
const dispatch = event => listeners.get(event.currentTarget)[event.type]?.(event);
const keyOf = node => node.dataset?.key;

/** Creates an element from "tag.class.class", optional attributes and listeners ("onclick"), and children. */
export function h(selector, ...children) {
  const [tag, ...classes] = selector.split('.').filter(Boolean), events = {};
  const element = SVG_TAGS.has(tag) ? document.createElementNS(SVG, tag) : document.createElement(tag);
  const attributes = children[0]?.constructor === Object ? children.shift() : {};
  element.classList.add(...classes);
  for (const child of flatten(children)) element.append(child);
  for (const [name, value] of Object.entries(attributes)) {
    if (!isPresent(value)) continue;
    if (name.startsWith('on')) events[name.slice(2)] = value;
    else if (name === 'style') Object.assign(element.style, value); // the page's policy forbids the attribute
    else if (name === 'value') element.value = value;
    else element.setAttribute(name, value === true ? '' : value);
  }
  listen(element, events);
  return element;
}

function listen(element, events) {
  listeners.set(element, events);
  for (const type in events) element.addEventListener(type, dispatch);
}

/** Sets the children, reusing the present ones so that focus and selection survive. `data-key` identifies a row. */
export function fill(element, ...children) {
  const focused = document.activeElement;
  merge(element, flatten(children));
  if (focused !== document.activeElement) focused?.focus({ preventScroll: true });
}

function merge(element, children) {
  const keyed = new Map([...element.childNodes].map(child => [keyOf(child), child]));
  let next = element.firstChild;
  for (const child of children) {
    const node = child instanceof Node ? child : document.createTextNode(child);
    const old = keyOf(node) ? keyed.get(keyOf(node)) : next?.nodeName === node.nodeName && !keyOf(next) ? next : null;
    if (old && old !== node) update(old, node);
    if (old && old === next) next = next.nextSibling;
    else element.insertBefore(old ?? node, next);
  }
  while (next?.nextSibling) next.nextSibling.remove();
  next?.remove();
}

function update(old, node) {
  if (old.nodeType === Node.TEXT_NODE) {
    if (old.data !== node.data) old.data = node.data;
    return;
  }
  for (const name of new Set([...old.getAttributeNames(), ...node.getAttributeNames()])) {
    const value = node.getAttribute(name);
    if (name === 'open' || value === old.getAttribute(name)) continue;
    if (name === 'style') old.style.cssText = node.style.cssText;
    else if (value === null) old.removeAttribute(name);
    else old.setAttribute(name, value);
  }
  listen(old, listeners.get(node));
  merge(old, [...node.childNodes]);
}
