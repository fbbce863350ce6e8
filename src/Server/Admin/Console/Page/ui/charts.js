// Line charts of the history that the brokers keep.
import { fill, h } from '../lib/dom.js';
import { get } from '../lib/api.js';
import { byteRate, bytes, clock, dateTime, zone } from '../lib/format.js';
import { incomplete } from './lists.js';
import { dot, empty, hint, section } from './widgets.js';

const RANGES = [[15, 'Last 15 minutes'], ['', 'Last hour'], [360, 'Last 6 hours'], [1440, 'Last 24 hours']];
const MIN_POINTS = 13;

export const historySection = (view, path, render) => section(['Charts', view.select('Time range', 'minutes', RANGES)],
  hint('Each broker keeps 24 hours in memory: its own figures, and those of its 100 busiest topics and groups.'),
  view.panel(() => get(`${path}?minutes=${Number(view.query.minutes) || 60}`), render,
    { every: 10_000, watch: ['minutes'], events: ['marks'] }));

/** The charts of one topic or group, each given as [title, series, format]. */
export const seriesSection = (view, path, charts, events) => historySection(view, path, history => [
  incomplete(history),
  Object.keys(history.series).length === 0 ? empty('No history yet. Each broker records its 100 busiest.')
    : h('div.charts', charts.map(([title, name, format]) =>
      chart(title, format, timeAxis([history]), [{ tone: 'c0', series: [history.series[name] ?? []] }], events))),
]);

/** The common axis of several charts. It starts at the first value of any series. */
export function timeAxis(histories) {
  const all = histories.flatMap(history => Object.values(history.series));
  const length = Math.max(MIN_POINTS, ...all.map(values => values.length));
  const starts = all.map(values => values.findIndex(value => value !== null)).filter(i => i >= 0);
  return { ...histories[0], first: Math.min(length - MIN_POINTS, ...starts), last: length - 1 };
}

/** Rounds up to a number whose half is round too. */
function ceiling(value, isBytes) {
  if (isBytes && value > 1000) return 1024 * ceiling(Math.max(1, value / 1024), true);
  const unit = 10 ** Math.floor(Math.log10(value || 1));
  return [1, 2, 3, 4, 6, 8, 10].find(factor => factor * unit >= value) * unit;
}

/** A line is { name, tone, series }. Of several series, such as p50 and p99, all but the last are dashed. */
export function chart(title, format, axis, lines, events = []) {
  const all = lines.flatMap(line => line.series), { first, last } = axis;
  const peak = Math.max(0, ...all.map(values => Math.max(...values.map(Number))));
  const top = ceiling(peak, format === bytes || format === byteRate);
  const x = i => ((i - first) / (last - first) * 100).toFixed(2), timeOf = i => axis.start_ms + i * axis.step_ms;
  const path = values => values.map((value, i) => value === null ? ''
    : `${(values[i - 1] ?? null) === null ? 'M' : 'L'}${x(i)} ${(100 - Number(value) / top * 100).toFixed(1)}h0`);
  // The newest interval is incomplete, and can be empty.
  const legend = i => [h('span', i === undefined ? 'Now' : `At ${dateTime(timeOf(i))}`),
    lines.map(line => h('span', line.name && [dot(line.tone), line.name, ' '], h('b', line.series
      .map(values => format(i === undefined ? values[last] ?? values[last - 1] : values[i])).join(' / '))))];
  const hover = ({ currentTarget: svg, clientX, type }) => {
    const box = svg.getBoundingClientRect(), figure = svg.closest('figure'), isInside = type === 'pointermove';
    const i = first + Math.round((clientX - box.left) / box.width * (last - first));
    svg.lastChild.setAttribute('d', isInside ? `M${x(i)} 0v100` : '');
    fill(figure.querySelector('.legend'), legend(isInside ? i : undefined));
  };
  return h('figure.chart', h('figcaption', title),
    h('div.y', [top, top / 2, 0].map(value => h('span', format(value)))),
    h('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none', role: 'img', onpointermove: hover,
      onpointerleave: hover, 'aria-label': `${title} since ${dateTime(timeOf(first))}, peak ${format(peak)}` },
    h('path.grid', { d: 'M0 0h100M0 50h100M0 100h100' }),
    events.filter(event => event.tone === 'bad' && event.ms >= timeOf(first)).map(event => h('path.event',
      { d: `M${x(Math.min(last, (event.ms - axis.start_ms) / axis.step_ms))} 0v100` }, h('title', event.text))),
    lines.map(({ tone, series }) => series.map((values, i) =>
      h(`path.${tone}.${i < series.length - 1 ? 'dashed' : ''}`, { d: path(values).join('') }))),
    h('path.cursor')),
    h('div.x', [first, (first + last) / 2, last].map(i => h('span', clock(timeOf(i)).slice(0, 5),
      i === last && ` ${zone(timeOf(i))}`))),
    h('div.legend', legend()));
}
