// One metric of the heat map API as a grid: columns are time spans, rows are key ranges.

/** @typedef {import("../widgets.js").Key} Key */

/**
 * @typedef {object} HeatGrid
 * @property {number[]} times the edges of the columns
 * @property {Key[]} keys the edges of the rows
 * @property {number[]} regions the number of Regions in each row
 * @property {(number[] | null)[]} columns the load per Region; null where there was no report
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
  const columns = heatmap[metric]
    .slice(first, end)
    .map((column) => column?.map((total, row) => total / heatmap.regions[row]) ?? null);
  const max = Math.max(...columns.map((column) => Math.max(0, ...(column ?? []))));
  return {
    times: heatmap.times.slice(first, end + 1),
    keys: heatmap.keys,
    regions: heatmap.regions,
    columns,
    rows: heatmap.keys.length - 1,
    max,
  };
}

/**
 * The rows with any load, largest share first. Averages and peaks are per Region, over the time for which
 * there are reports; the share is that of the whole row.
 * @param {HeatGrid} grid
 * @returns {{row: number, start: Key, end: Key, average: number, peak: number, share: number}[]}
 */
export function hottestRanges({ times, keys, regions, columns, rows }) {
  const sums = new Array(rows).fill(0);
  const peaks = new Array(rows).fill(0);
  let reportedMillis = 0;
  columns.forEach((column, i) => {
    if (column === null) return;
    const millis = times[i + 1] - times[i];
    reportedMillis += millis;
    column.forEach((value, row) => {
      sums[row] += value * millis;
      peaks[row] = Math.max(peaks[row], value);
    });
  });
  const total = sums.reduce((all, sum, row) => all + sum * regions[row], 0);
  const range = (sum, row) => ({
    row,
    start: keys[row],
    end: keys[row + 1],
    average: sum / reportedMillis,
    peak: peaks[row],
    share: (sum * regions[row]) / total,
  });
  return sums
    .map(range)
    .filter(({ average }) => average > 0)
    .sort((a, b) => b.share - a.share);
}
