// Tables with a filter, sorting and pages.
import { h } from '../lib/dom.js';
import { get, withQuery } from '../lib/api.js';
import { exact } from '../lib/format.js';
import { button, empty, note, soft, table, term } from './widgets.js';

export const PAGE_SIZE = 50;
export const LIST_QUERY = ['filter', 'sort', 'order', 'page', 'show'];
export const offsetOf = (view, size = PAGE_SIZE) => Math.max(0, parseInt(view.query.page) - 1 || 0) * size;

export function pager(view, total, size = PAGE_SIZE) {
  const offset = offsetOf(view, size), page = offset / size + 1, last = Math.max(1, Math.ceil(total / size));
  const step = (text, to) => button(text, () => view.set({ page: to }, true), 'small', { disabled: to === page });
  return (last > 1 || page > 1) && h('div.pager',
    soft(`${exact(Math.min(total, offset + 1))}–${exact(Math.min(total, offset + size))} of ${exact(total)}`),
    step('First', 1), step('Previous', Math.max(1, page - 1)), step('Next', Math.min(last, page + 1)),
    step('Last', last));
}

export const noRows = (view, text) =>
  empty(view.query.filter || view.query.show || offsetOf(view) ? 'Nothing matches.' : text);

/** One page of rows that the browser has. */
export const pagedTable = (view, label, columns, rows, emptyText, key) => !rows.length ? noRows(view, emptyText)
  : [table(label, columns, rows.slice(offsetOf(view), offsetOf(view) + PAGE_SIZE), { key }), pager(view, rows.length)];

/** Loads one page of a list that the broker filters and sorts. */
export function loadPage(view, list, query, limit = PAGE_SIZE) {
  const { filter, sort, order } = view.query, offset = offsetOf(view, limit);
  return get(withQuery(`/v1/lists/${list}`, { filter, sort, order, offset, limit, ...query }), view.signal);
}

export const incomplete = page => h('div', page.missing_nodes?.length > 0
  && note('warn', `The figures are incomplete: no response from broker ${page.missing_nodes.join(', ')}.`));

export function sortedTable(view, label, columns, page, emptyText) {
  const header = (title, classes, sort) => {
    const usual = sort === 'name' ? 'asc' : 'desc';
    const current = (view.query.sort ?? 'name') === sort && (view.query.order ?? usual);
    const order = !current ? usual : current === 'asc' ? 'desc' : 'asc';
    return h(`th.${classes}`, { scope: 'col', 'aria-sort': current && `${current}ending` },
      button(term(title), () => view.set({ sort, order, page: null })));
  };
  const key = row => row.name ?? row.id;
  return [
    incomplete(page),
    page.items.length ? table(label, columns, page.items, { header, key }) : noRows(view, emptyText),
    pager(view, page.total),
  ];
}
