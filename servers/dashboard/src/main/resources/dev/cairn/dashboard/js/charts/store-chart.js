// A chart of one measure of the stores API, with a line for each store.
import { h } from "../dom.js";
import { storeTitle } from "../store-names.js";
import { card } from "../widgets.js";
import { LineChart } from "./line-chart.js";
import { windowUpTo } from "./time-axis.js";

const COLORS = ["read", "write", "ok", "violet", "critical", "muted"];

/**
 * @param {{measure: string, title: string, note: string, format: (value: ?number) => string, binary?: boolean}} spec
 * @param {AbortSignal} signal releases the chart
 * @returns {{element: HTMLElement, show: (answer: any, minutes: number) => void}}
 */
export function storeChart(spec, signal) {
  const holder = h("div");
  let current = null;

  function create(ids) {
    current?.replaced.abort();
    const replaced = new AbortController();
    const lines = ids.map((id, i) => ({
      field: id,
      label: `Store ${storeTitle(id)}`,
      color: COLORS[i % COLORS.length],
      dashed: (i + Math.floor(i / COLORS.length)) % 2 === 1,
    }));
    const chart = new LineChart({ ...spec, lines }, AbortSignal.any([signal, replaced.signal]));
    holder.replaceChildren(chart.element);
    return { titles: ids.map(storeTitle).join(), chart, replaced };
  }

  return {
    element: card(spec.title, spec.note, holder),
    show(answer, minutes) {
      const ids = answer.stores.map(({ id }) => id);
      if (current?.titles !== ids.map(storeTitle).join()) current = create(ids);
      const lines = answer.stores.map(({ id, values }) => [id, values[spec.measure]]);
      const series = { time: answer.time, ...Object.fromEntries(lines) };
      const reported = answer.time.filter((_, i) =>
        answer.stores.some(({ values }) => values.CPU[i] !== null),
      );
      current.chart.show(series, windowUpTo(answer.meta.time, minutes, reported));
    },
  };
}
