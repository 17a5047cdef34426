// Stores: throughput, latency, CPU and memory, with a line for each store.
import { get } from "../api.js";
import { storeChart } from "../charts/store-chart.js";
import { rangeChoice } from "../controls.js";
import { h } from "../dom.js";
import { UNKNOWN, bytes, latency, percent, rate } from "../format.js";

const cores = (value) => (value == null ? UNKNOWN : percent(value));

const CHARTS = [
  { measure: "READS", title: "Reads", note: "Requests per second", format: rate },
  { measure: "WRITES", title: "Writes", note: "Requests per second", format: rate },
  { measure: "READ_P99", title: "Read latency", note: "p99", format: latency },
  { measure: "WRITE_P99", title: "Write latency", note: "p99", format: latency },
  { measure: "CPU", title: "CPU", note: "Of the process; 100% is one core", format: cores },
  { measure: "HEAP", title: "Java heap", note: "Including garbage", format: bytes, binary: true },
];

/** @type {(signal: AbortSignal) => import("../main.js").Page} */
export function storesPage(signal) {
  const range = rangeChoice(60);
  const charts = CHARTS.map((spec) => storeChart(spec, signal));
  const cards = charts.map(({ element }) => element);
  return {
    summary: "The load on each store, since this PD leader was elected.",
    controls: [range.element],
    body: h("div", { class: "pair" }, cards),
    showParams: range.show,
    load: (params) => get("stores", { minutes: range.read(params) }),
    render(answer, params) {
      charts.forEach((chart) => chart.show(answer, Number(range.read(params))));
    },
  };
}
