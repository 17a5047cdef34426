// A uPlot chart of values over time, with a legend that shows the values under the cursor.

import uPlot from "../../uplot/uPlot.esm.js";
import { h, patch } from "../dom.js";
import { clock } from "../format.js";
import { color, themeEvents } from "../theme.js";
import { timeTicks } from "./time-axis.js";

/**
 * @typedef {object} ChartSpec
 * @property {string} title
 * @property {{field: string, label: string, color: string, dashed?: boolean}[]} lines
 * @property {(value: ?number) => string} format
 * @property {boolean} [binary] whether ticks are powers of two
 * @property {number} [height]
 */

// The margins of .timeline in charts.css equal these.
const PLOT_LEFT = 84;
const PLOT_RIGHT = 32;
const FONT = "11px system-ui, sans-serif";
const BINARY_STEPS = Array.from({ length: 50 }, (_, power) => 2 ** power);

/** Draws fields of the series API. The arrow keys move its cursor. */
export class LineChart {
  /** @type {HTMLElement} */
  element;
  #spec;
  /** @type {?uPlot} */
  #plot = null;
  #legend = h("div", { class: "legend" });
  #empty = h("div", { class: "chart-empty" }, "No data in this range");
  #window;
  #marks = [];

  /**
   * @param {ChartSpec} spec
   * @param {AbortSignal} signal releases the chart
   */
  constructor(spec, signal) {
    this.#spec = { height: 170, ...spec };
    const label = `${spec.title} chart. The left and right arrow keys move through time.`;
    this.element = h("div", { class: "chart", role: "group", "aria-label": label, tabindex: 0 });
    this.element.addEventListener("keydown", (event) => this.#onKey(event));
    this.element.addEventListener("focus", () => this.#legend.setAttribute("aria-live", "polite"));
    this.element.addEventListener("blur", () => {
      this.#legend.removeAttribute("aria-live");
      this.#plot?.setCursor({ left: -10, top: -10 });
    });
    const resizes = new ResizeObserver(() => this.#plot?.setSize(this.#size()));
    resizes.observe(this.element);
    themeEvents.addEventListener("change", () => this.#plot?.redraw(), { signal });
    signal.addEventListener("abort", () => {
      resizes.disconnect();
      this.#plot?.destroy();
    });
  }

  /**
   * @param {object} series an answer of the series API
   * @param {import("./time-axis.js").TimeWindow} window
   * @param {{time: number, color: string}[]} [marks] vertical lines
   */
  show(series, window, marks = []) {
    this.#window = window;
    this.#marks = marks;
    const values = this.#spec.lines.map(({ field }) => series[field]);
    this.#empty.hidden = values.some((line) => line.some((value) => value !== null));
    if (this.#plot) {
      this.#plot.setData([series.time, ...values]);
    } else {
      this.#plot = new uPlot(this.#options(), [series.time, ...values], this.element);
      this.element.append(this.#empty, this.#legend);
    }
    this.#renderLegend(this.#plot);
  }

  #size() {
    return { width: this.element.clientWidth, height: this.#spec.height };
  }

  /** @returns {uPlot.Options} */
  #options() {
    const { lines, format, binary } = this.#spec;
    const axis = { font: FONT, stroke: () => color("muted"), ticks: { show: false } };
    const grid = { stroke: () => color("line"), width: 1 };
    const ticks = () => timeTicks(this.#window, this.element.clientWidth - PLOT_LEFT - PLOT_RIGHT);
    const timeLabels = {
      splits: () => ticks().map((t) => t.time),
      values: () => ticks().map((t) => t.label),
    };
    const valueLabels = {
      values: (_, splits) => splits.map(format),
      ...(binary && { incrs: BINARY_STEPS }),
    };
    return {
      ...this.#size(),
      ms: 1,
      padding: [10, PLOT_RIGHT, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false }, points: { show: false } },
      scales: {
        x: { range: () => [this.#window.from, this.#window.to] },
        y: { range: (_, min, max) => [0, max > 0 ? max * 1.1 : 1] },
      },
      axes: [
        { ...axis, ...timeLabels, grid, size: 28 },
        { ...axis, ...valueLabels, grid, size: PLOT_LEFT, gap: 10, space: 32 },
      ],
      series: [{}, ...lines.map(lineOptions)],
      hooks: {
        setCursor: [(plot) => this.#renderLegend(plot)],
        draw: [(plot) => this.#drawMarks(plot)],
      },
    };
  }

  #drawMarks(plot) {
    const { ctx, bbox } = plot;
    ctx.save();
    ctx.globalAlpha = 0.6;
    for (const [name, marks] of Map.groupBy(this.#marks, (mark) => mark.color)) {
      ctx.fillStyle = color(name);
      for (const { time } of marks) {
        ctx.fillRect(
          Math.round(plot.valToPos(time, "x", true)),
          bbox.top,
          devicePixelRatio,
          bbox.height,
        );
      }
    }
    ctx.restore();
  }

  #renderLegend(plot) {
    const [times, ...values] = plot.data;
    const index =
      plot.cursor.idx ?? times.findLastIndex((_, i) => values.some((line) => line[i] !== null));
    const entries = this.#spec.lines.map((line, i) => {
      const style = {
        color: `var(--${line.color})`,
        borderTopStyle: line.dashed ? "dashed" : "solid",
      };
      const value = h("b", {}, this.#spec.format(values[i][index]));
      return h("span", {}, h("span", { class: "swatch", style }), `${line.label} `, value);
    });
    patch(
      this.#legend,
      entries,
      index in times && h("span", { class: "when muted" }, `at ${clock(times[index])}`),
    );
  }

  #onKey(event) {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (!step || !this.#plot || event.altKey || event.metaKey) return;
    event.preventDefault();
    const times = this.#plot.data[0];
    const time = times[(this.#plot.cursor.idx ?? times.length) + step];
    if (time >= this.#window.from)
      this.#plot.setCursor({ left: this.#plot.valToPos(time, "x"), top: 0 });
  }
}

function lineOptions(line) {
  return {
    stroke: () => color(line.color),
    width: 1.6,
    dash: line.dashed ? [5 * devicePixelRatio, 2 * devicePixelRatio] : undefined,
    points: { show: false, filter: isolatedPoints, size: 4, fill: () => color(line.color) },
  };
}

// A value between two gaps has no line segment and would be invisible.
function isolatedPoints(plot, seriesIndex) {
  const values = plot.data[seriesIndex];
  const isolated = [...values.keys()].filter(
    (i) => values[i] != null && values[i - 1] == null && values[i + 1] == null,
  );
  return isolated.length > 0 ? isolated : null;
}
