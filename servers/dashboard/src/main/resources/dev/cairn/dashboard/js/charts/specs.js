// The line charts that the pages show.

import { byteRate, latency, rate } from "../format.js";

/** @typedef {import("./line-chart.js").ChartSpec} ChartSpec */

const readsAndWrites = (unit) => [
  { field: `read${unit}`, label: "Reads", color: "read" },
  { field: `write${unit}`, label: "Writes", color: "write", dashed: true },
];

const percentiles = (kind) => [
  { field: `${kind}P99`, label: "p99", color: kind },
  { field: `${kind}P50`, label: "p50", color: "muted", dashed: true },
];

/** @type {ChartSpec} */
export const THROUGHPUT = { title: "Throughput", lines: readsAndWrites("Ops"), format: rate };

/** @type {ChartSpec} */
export const TRAFFIC = {
  title: "Data read and written",
  lines: readsAndWrites("Bytes"),
  format: byteRate,
  binary: true,
};

/** @type {ChartSpec} */
export const READ_LATENCY = { title: "Read latency", lines: percentiles("read"), format: latency };

/** @type {ChartSpec} */
export const WRITE_LATENCY = {
  title: "Write latency",
  lines: percentiles("write"),
  format: latency,
};
