// One metric of the heat map API as a grid: columns are time spans, rows are key ranges.

/** @typedef {import("../widgets.js").Key} Key */

/** @typedef {{first: number, last: number}} Rows */

/**
 * @typedef {object} HeatGrid
 * @property {number[]} times the edges of the columns
 * @property {Key[]} keys the edges of the rows
 * @property {number[]} regions the number of Regions in each row
 * @property {(number[] | null)[]} columns the load per Region; null where there was no report
 * @property {Rows[][]} joined in each column, the rows that were one Region then
 * @property {number} rows
 * @property {number} max the largest value
 */

/** The newest columns are empty until every store has reported, which is not a gap. */
const PENDING_COLUMNS_MAX = 2;

/**
 * @param {object} heatmap an answer of the heat map API
 * @param {string} metric such as "writeBytes"
 * @returns {?HeatGrid} from the first column with a report; null if there is none
 */
export function heatGrid(heatmap, metric) {
  const first = heatmap[metric].findIndex((column) => column !== null);
  if (first < 0 || heatmap.keys.length < 2) return null;
  const last = heatmap[metric].findLastIndex((column) => column !== null);
  const end = Math.max(last + 1, heatmap[metric].length - PENDING_COLUMNS_MAX);
  const totals = heatmap[metric].slice(first, end);
  const joined = totals.map((_, i) => heatmap.joined?.[first + i] ?? []);
  const columns = totals.map((column, i) => column && perRegion(column, heatmap.regions, joined[i]));
  const max = Math.max(...columns.map((column) => Math.max(0, ...(column ?? []))));
  return {
    times: heatmap.times.slice(first, end + 1),
    keys: heatmap.keys,
    regions: heatmap.regions,
    columns,
    joined,
    rows: heatmap.keys.length - 1,
    max,
  };
}

function perRegion(totals, regions, joined) {
  const values = totals.map((total, row) => total / regions[row]);
  for (const { first, last } of joined) {
    const sum = totals.slice(first, last + 1).reduce((all, total) => all + total, 0);
    values.fill(sum, first, last + 1);
  }
  return values;
}

/**
 * The rows that form one cell with `row` in a column.
 * @type {(grid: HeatGrid, column: number, row: number) => Rows}
 */
export function cellRows({ joined }, column, row) {
  const cell = joined[column].find(({ first, last }) => first <= row && row <= last);
  return cell ?? { first: row, last: row };
}

/**
 * The ranges with any load, largest share first. A Region that has split keeps its earlier load.
 * Averages and peaks are per Region, over the time for which there are reports; the share is that
 * of the whole range.
 * @param {HeatGrid} grid
 * @returns {{row: number, start: Key, end: Key, hasSplit: boolean, average: number, peak: number, share: number}[]}
 */
export function hottestRanges(grid) {
  const { times, keys, regions, columns } = grid;
  const ranges = new Map();
  let reportedMillis = 0;
  let total = 0;
  columns.forEach((column, i) => {
    if (column === null) return;
    const millis = times[i + 1] - times[i];
    reportedMillis += millis;
    column.forEach((value, row) => {
      if (!(value > 0)) return;
      const { first, last } = cellRows(grid, i, row);
      if (row !== first) return;
      const id = first * keys.length + last;
      const range = ranges.get(id) ?? { first, last, sum: 0, whole: 0, peak: 0 };
      const whole = value * millis * (first === last ? regions[row] : 1);
      range.sum += value * millis;
      range.whole += whole;
      range.peak = Math.max(range.peak, value);
      total += whole;
      ranges.set(id, range);
    });
  });
  return [...ranges.values()]
    .map(({ first, last, sum, whole, peak }) => ({
      row: first,
      start: keys[first],
      end: keys[last + 1],
      hasSplit: first < last,
      average: sum / reportedMillis,
      peak,
      share: whole / total,
    }))
    .sort((a, b) => b.share - a.share);
}
