// Requests: those that failed, were slow, or met another transaction.
import { get } from "../api.js";
import { storeChart } from "../charts/store-chart.js";
import { rangeChoice } from "../controls.js";
import { h, patch } from "../dom.js";
import { count, latency, moment, rate } from "../format.js";
import { tableCard } from "../table.js";
import { clientKey, iconLine, regionLink, storeLink, text } from "../widgets.js";

/** @typedef {import("../table.js").Column<any>} Column */

const CHARTS = [
  { measure: "ERRORS", title: "Errors", note: "Refused, denied or not served" },
  { measure: "ROUTING", title: "Redirects", note: "Clients retry these by themselves" },
  { measure: "SLOW", title: "Slow requests", note: "Over slow-log-threshold" },
  { measure: "CONTENTION", title: "Lock contention", note: "Locks, conflicts and deadlocks" },
];

const SHED = {
  measure: "SHED",
  title: "Shed load",
  note: "Refused or dropped under overload; the overview names the bottleneck",
};

/** @type {Record<string, Column>} */
const SHARED = {
  store: { title: "Store", kind: "tight", cell: ({ store }) => storeLink(store) },
  region: { title: "Region", kind: "tight", cell: ({ region }) => regionLink(region) },
  type: { title: "Type", kind: "tight", cell: ({ type }) => text(type) },
  count: { title: "Requests", kind: "number", cell: (row) => count(row.count) },
};

/** @type {Column[]} */
const FAILURES = [
  SHARED.type,
  {
    title: "Reason",
    kind: "wide",
    cell: ({ reason, error }) => iconLine(error ? "critical" : "neutral", text(reason)),
  },
  SHARED.store,
  SHARED.count,
];

/** @type {Column[]} */
const CONTENDED = [
  { title: "Key", kind: "wide", cell: clientKey },
  SHARED.region,
  { title: "Last", kind: "tight", cell: ({ time }) => moment(time) },
  SHARED.count,
];

/** @type {Column[]} */
const SLOW = [
  { title: "Time", kind: "tight", cell: ({ time }) => moment(time) },
  SHARED.type,
  { title: "Client", kind: "client", cell: ({ client }) => text(client) },
  SHARED.store,
  SHARED.region,
  { title: "Duration", kind: "number", cell: ({ millis }) => latency(millis) },
  {
    title: "Longest stage",
    kind: "wide",
    cell: ({ stage, stageMillis }) => stage && [text(stage), `, ${latency(stageMillis)}`],
  },
];

/** @type {(signal: AbortSignal) => import("../main.js").Page} */
export function requestsPage(signal) {
  const range = rangeChoice(60);
  const charts = [SHED, ...CHARTS].map((spec) => storeChart({ ...spec, format: rate }, signal));
  const [shed, ...cards] = charts.map(({ element }) => element);
  const tables = h("div", { class: "stack" });
  return {
    summary: "Requests to the stores that failed or were slow.",
    controls: [range.element],
    body: h("div", { class: "stack" }, h("div", { class: "pair" }, cards), shed, tables),
    showParams: range.show,
    load: (params) =>
      Promise.all([get("stores", { minutes: range.read(params) }), get("requests")]),
    render([series, { failures, slow, contended }], params) {
      charts.forEach((chart) => chart.show(series, Number(range.read(params))));
      const pair = [
        tableCard("Failures", "Since each store started, errors first", FAILURES, failures),
        tableCard("Contended keys", "Counts halve every 10 minutes", CONTENDED, contended),
      ];
      patch(
        tables,
        h("div", { class: "pair" }, pair),
        tableCard("Latest slow requests", "Waiting for a lock does not count", SLOW, slow),
      );
    },
  };
}
