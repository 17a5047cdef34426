// Overview: the verdict with its reasons, the headline numbers, throughput and latency.

import { get } from "../api.js";
import { LineChart } from "../charts/line-chart.js";
import { READ_LATENCY, THROUGHPUT, TRAFFIC, WRITE_LATENCY } from "../charts/specs.js";
import { timeWindow } from "../charts/time-axis.js";
import { rangeChoice } from "../controls.js";
import { h, patch } from "../dom.js";
import { UNKNOWN, bytes, count, moment, plural } from "../format.js";
import { link } from "../route.js";
import { VERDICTS } from "../verdict.js";
import { card, icon, iconLine, meter, muted, text, tile } from "../widgets.js";
import { lastBackupCard } from "./backup-schedule.js";
import { faultToleranceCard } from "./fault-tolerance.js";

/** @type {[import("../charts/line-chart.js").ChartSpec, string][]} */
const CHARTS = [
  [THROUGHPUT, "Requests per second, all stores"],
  [TRAFFIC, "Bytes per second, all stores"],
  [READ_LATENCY, "Measured in the stores"],
  [WRITE_LATENCY, "Measured in the stores"],
];

/** @type {(signal: AbortSignal) => import("../main.js").Page} */
export function overviewPage(signal) {
  const range = rangeChoice();
  const summary = h("div", { class: "stack" });
  const charts = CHARTS.map(([spec]) => new LineChart(spec, signal));
  const cards = CHARTS.map(([spec, note], i) => card(spec.title, note, charts[i].element));
  return {
    summary: "The cluster's health, load and capacity.",
    controls: [range.element],
    body: h("div", { class: "stack" }, summary, h("div", { class: "pair" }, cards)),
    showParams: range.show,
    load: (params) => get("series", { minutes: range.read(params) }),
    render(series, params) {
      const window = timeWindow(series, Number(range.read(params)));
      charts.forEach((chart) => chart.show(series, window));
    },
    showOverview(overview, stale) {
      patch(
        summary,
        verdictCard(overview, stale),
        h("div", { class: "tiles" }, tiles(overview)),
        faultToleranceCard(overview.faultTolerance),
        lastBackupCard(overview.backupSchedule),
      );
    },
  };
}

function verdictCard({ verdict, reasons, writeFences, meta }, stale) {
  const shown = stale ? "unknown" : verdict;
  const { tone } = VERDICTS[shown];
  const headline =
    shown === "fenced" && writeFences.every(({ keyspace }) => keyspace !== null)
      ? `The cluster refuses writes to ${plural(writeFences.length, "keyspace")}`
      : VERDICTS[shown].headline;
  const note = stale
    ? `The last verdict, at ${moment(meta.time)}, was “${verdict}”.`
    : verdict === "healthy" &&
      reasons.length === 0 &&
      "Every store is up, and every Region has a leader and all its replicas.";
  const list = reasons.length > 0 && h("ul", {}, reasons.map(reasonItem));
  const words = h("div", {}, h("h2", {}, headline), note && h("p", { class: "muted" }, note), list);
  return h("section", { class: "card verdict" }, icon(tone), words);
}

function reasonItem({ severity, text: reason, page, filter }) {
  const details =
    page &&
    h("a", { href: link(page, { filter }) }, `View\u00a0${page === "regions" ? "Regions" : page}`);
  return h(
    "li",
    {},
    iconLine(
      severity === "write fence" ? "warning" : severity,
      h("span", { class: "unseen" }, `${severity}: `),
      text(reason),
      details && muted(" · "),
      details,
    ),
  );
}

function tiles({ stores, pds, regions, leaderlessOnAStore, capacity }) {
  const nodes = (label, { healthy, total }) => ({
    label,
    value: `${count(healthy)} of ${count(total)}`,
    note: "healthy",
    tone: healthy < total ? "warning" : null,
    href: link("topology"),
  });
  const problem = (label, amount, note, filter, tone) => ({
    label,
    value: count(amount),
    note,
    tone: amount > 0 ? tone : null,
    href: link("regions", { filter }),
  });
  const pending = `${count(regions.pendingPeer)} with a pending peer`;
  const leaderless =
    regions.leaderless === 0 && leaderlessOnAStore > 0
      ? {
          label: "Leaderless",
          value: count(leaderlessOnAStore),
          note: "As a store reports; not confirmed by PD",
          tone: "warning",
          href: link("topology"),
        }
      : problem(
          "Leaderless",
          regions.leaderless,
          "Regions without a leader",
          "leaderless",
          "critical",
        );
  return [
    nodes("Stores", stores),
    nodes("PD members", pds),
    { label: "Regions", value: count(regions.total), note: pending, href: link("regions") },
    problem(
      "Under-replicated",
      regions.underReplicated,
      "Regions missing a replica",
      "under-replicated",
      "warning",
    ),
    leaderless,
    capacityTile(capacity),
  ].map(tile);
}

function capacityTile({ total, available, used }) {
  if (!total) return { label: "Free disk space", value: UNKNOWN, note: "No store has reported yet" };
  const full = 1 - available / total;
  const note = [`of ${bytes(total)}`, h("br"), `Cairn uses ${bytes(used)}`, meter(full)];
  return { label: "Free disk space", value: bytes(available), note, href: link("topology") };
}
