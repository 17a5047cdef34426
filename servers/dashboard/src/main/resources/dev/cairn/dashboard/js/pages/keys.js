// Key visualizer: a heat map of load over key range and time, and the hottest ranges as a table.

import { get } from "../api.js";
import { heatGrid, hottestRanges } from "../charts/heat-grid.js";
import { Heatmap } from "../charts/heatmap.js";
import { choice, rangeChoice } from "../controls.js";
import { h, patch } from "../dom.js";
import { byteRate, percent, rate } from "../format.js";
import { link } from "../route.js";
import { table } from "../table.js";
import { card, empty, key, meter, muted } from "../widgets.js";

const HOTTEST_RANGES_MAX = 10;
const METRICS = {
  writeBytes: { title: "Bytes written", format: byteRate },
  readBytes: { title: "Bytes read", format: byteRate },
  writeKeys: { title: "Writes", format: rate },
  readKeys: { title: "Reads", format: rate },
};

/** @type {(signal: AbortSignal) => import("../main.js").Page} */
export function keysPage(signal) {
  /** @type {[string, string][]} */
  const options = Object.entries(METRICS).map(([name, { title }]) => [name, title]);
  const metric = choice({ id: "heatmap-metric", label: "Metric", param: "metric", options });
  const range = rangeChoice();
  const heatmap = new Heatmap(openRange, signal);
  const heading = h("span");
  const noReports = empty(
    "No load reported yet",
    "Stores report the load of their Regions with each heartbeat.",
  );
  const hottest = h("div");
  return {
    summary:
      "Load by key range over time. A horizontal band is a hot range; a diagonal is sequential access.",
    controls: [metric.element, range.element],
    body: h(
      "div",
      { class: "stack" },
      card(heading, heatmap.scale, heatmap.element, noReports),
      hottest,
    ),
    showParams(params) {
      metric.show(params);
      range.show(params);
    },
    load: (params) => get("heatmap", { minutes: range.read(params) }),
    render(answer, params) {
      const { title, format } = METRICS[metric.read(params)];
      const grid = heatGrid(answer, metric.read(params));
      patch(heading, `${title} per second and Region`);
      heatmap.element.hidden = heatmap.scale.hidden = grid === null;
      noReports.hidden = grid !== null;
      if (grid) heatmap.show(grid, format);
      patch(
        hottest,
        grid && hottestCard(hottestRanges(grid).slice(0, HOTTEST_RANGES_MAX), title, format),
      );
    },
  };
}

// A redacted key has no hex form to search for.
function openRange(start) {
  if (start.hex !== null) location.assign(regionsLink(start));
}

function regionsLink(start) {
  return link("regions", { by: "hex", q: start.hex });
}

/** @param {ReturnType<typeof hottestRanges>} ranges */
function hottestCard(ranges, title, format) {
  const open = ({ start, hasSplit }) => [
    start.hex === null ? muted("Redacted") : h("a", { href: regionsLink(start) }, "View Regions"),
    hasSplit && muted(" · load before a split"),
  ];
  const rows = table({
    label: "Hottest ranges",
    id: "hottest-ranges",
    items: ranges,
    attributes: ({ start, end, row }) => ({ "data-key": `${start.hex ?? row} ${end.hex}` }),
    columns: [
      { title: "Start key", cell: ({ start }) => key(start, "start") },
      { title: "End key", cell: ({ end }) => key(end, "end") },
      { title: "Average", kind: "number", cell: ({ average }) => format(average) },
      { title: "Peak", kind: "number", cell: ({ peak }) => format(peak) },
      {
        title: "Share",
        kind: "wide",
        cell: ({ share }) => h("span", { class: "share" }, percent(share), meter(share)),
      },
      { title: "Regions", kind: "tight", cell: open },
    ],
  });
  const idle = empty(
    `No ${title.toLowerCase()} in this range`,
    "Choose another metric, or create load with ",
    h("code", {}, "cairn bench raw"),
    ".",
  );
  const note = `${title} per Region, over the time shown`;
  return card("Hottest ranges", note, ranges.length > 0 ? rows : idle);
}
