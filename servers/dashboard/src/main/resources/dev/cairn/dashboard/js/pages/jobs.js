// Jobs: backups, restores, standbys and change feeds.
import { get } from "../api.js";
import { h, patch } from "../dom.js";
import { capitalize, dateTime, duration } from "../format.js";
import { link } from "../route.js";
import { tableCard } from "../table.js";
import { badge, iconLine, text } from "../widgets.js";

/** @typedef {import("../table.js").Column<any>} Column */

const TONES = {
  running: "info",
  succeeded: "ok",
  cancelled: "neutral",
  failing: "critical",
  failed: "critical",
};

/** @type {Column[]} */
const SHARED = [
  { title: "Job", kind: "tight", cell: ({ kind }) => text(capitalize(kind)) },
  {
    title: "State",
    kind: "tight",
    cell: ({ state }) => badge(TONES[state] ?? "warning", capitalize(state)),
  },
  { title: "Location", kind: "wide", cell: ({ subject }) => text(subject) },
];

/** @type {Column[]} */
const CONTINUOUS = [
  ...SHARED,
  { title: "Lag", kind: "number", cell: ({ lagMillis }) => duration(lagMillis) },
  { title: "Details", kind: "tight", cell: ({ page }) => h("a", { href: link(page) }, "View") },
];

/** @type {Column[]} */
const RUNS = [
  ...SHARED,
  {
    title: "Phase",
    kind: "tight",
    cell: ({ state, phase, percent }) =>
      state !== "succeeded" && phase && (percent > 0 ? `${phase}, ${percent}%` : phase),
  },
  { title: "Started", kind: "tight", cell: ({ startTime }) => dateTime(startTime) },
  { title: "Duration", kind: "number", cell: ({ elapsedMillis }) => duration(elapsedMillis) },
];

const failureRow = ({ state, failure }) =>
  failure &&
  h(
    "tr",
    { class: "remedy" },
    h(
      "td",
      { colspan: RUNS.length },
      iconLine(state === "failed" ? "critical" : "info", text(capitalize(failure))),
    ),
  );

const RUN_ROWS = { attributes: ({ state }) => ({ "data-state": state }), after: failureRow };

/** @type {() => import("../main.js").Page} */
export function jobsPage() {
  const body = h("div", { class: "stack" });
  return {
    summary: "What copies data into or out of this cluster.",
    body,
    load: () => get("jobs"),
    render({ continuous, runs }) {
      patch(
        body,
        tableCard("Continuous jobs", "Log backup, standbys and feeds", CONTINUOUS, continuous),
        tableCard("Backups and restores", "Newest first", RUNS, runs, RUN_ROWS),
      );
    },
  };
}
