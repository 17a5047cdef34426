// The Overview's card that says which single losses the cluster survives.

import { h } from "../dom.js";
import { capitalize } from "../format.js";
import { table } from "../table.js";
import { badge, card, muted, text } from "../widgets.js";

const FAILURES = [
  ["store", "One store"],
  ["member", "One PD member"],
  ["host", "One host"],
  ["zone", "One zone"],
];

// A loss that the cluster is too small to survive is no fault.
function survival(answer, part) {
  const tone = answer.expected[part] ? "warning" : "neutral";
  return badge(answer[part] === "yes" ? "ok" : tone, capitalize(answer[part]));
}

/** @type {import("../table.js").Column<any>[]} */
const COLUMNS = [
  { title: "Loss of", kind: "tight", cell: ({ label }) => label },
  {
    title: "Regions survive",
    kind: "tight",
    cell: (row) => row.failure !== "member" && survival(row, "regions"),
  },
  {
    title: "PD survives",
    kind: "tight",
    cell: (row) => row.failure !== "store" && survival(row, "pd"),
  },
  {
    title: "Why",
    kind: "wide",
    cell: ({ reason, remedy }) => reason && h("span", {}, text(reason), " ", muted(text(remedy))),
  },
];

/** @type {(tolerance: object) => HTMLElement} */
export function faultToleranceCard(tolerance) {
  const title = "Fault tolerance";
  const items = FAILURES.map(([failure, label]) => ({ failure, label, ...tolerance[failure] }));
  const answers = table({ label: title, id: "fault-tolerance", columns: COLUMNS, items });
  return card(title, "From the current replicas and members", answers);
}
