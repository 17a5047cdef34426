// Draws a heat grid on a canvas, with a cursor that the pointer and the arrow keys move.

import { h, patch } from "../dom.js";
import { clock } from "../format.js";
import { themeEvents } from "../theme.js";
import { key, muted } from "../widgets.js";
import { cellRows, hottestRanges } from "./heat-grid.js";
import { heatColor, heatGradient } from "./heat-scale.js";
import { position, timeTicks } from "./time-axis.js";

const HINT =
  "Point at the map, or focus it and use the arrow keys. A click or Enter opens the range's Regions.";
const KEY_LABEL_PIXELS_MIN = 26;
const SHIFT_STEP = 10;

const clamp = (index, length) => Math.min(length - 1, Math.max(0, index));
const percent = (fraction) => `${fraction * 100}%`;

/** Keys run from top to bottom, time from left to right. */
export class Heatmap {
  /** @type {HTMLElement} */
  element;
  /** @type {HTMLElement} the legend of the colours */
  scale = h("span", { class: "scale" });
  #canvas = h("canvas", {
    id: "heatmap",
    tabindex: 0,
    role: "application",
    "aria-label": `Heat map. ${HINT}`,
  });
  #box = h("div", { class: "heatmap-cursor", hidden: "" });
  #keyAxis = h("div", { class: "key-axis", "aria-hidden": true });
  #timeAxis = h("div", { class: "time-axis", "aria-hidden": true });
  #readout = h("div", {
    id: "heatmap-readout",
    class: "readout",
    "aria-live": "polite",
    "aria-atomic": true,
  });
  /** @type {import("./heat-grid.js").HeatGrid} */
  // @ts-expect-error: `show` sets it before the map is visible and can receive input.
  #grid;
  #format;
  /** @type {{column: number, row: number} | null} */
  #cursor = null;

  /**
   * @param {(start: import("../widgets.js").Key) => void} openRange
   * @param {AbortSignal} signal releases the heat map
   */
  constructor(openRange, signal) {
    const plot = h("div", { class: "heatmap-plot" }, this.#canvas, this.#box);
    this.element = h(
      "div",
      {},
      h("div", { class: "heatmap" }, this.#keyAxis, plot, this.#timeAxis),
      this.#readout,
    );
    const open = () => this.#cursor && openRange(this.#grid.keys[this.#cursor.row]);
    const on = (type, listener) => this.#canvas.addEventListener(type, listener);
    on("pointermove", (event) => this.#point(event));
    on("pointerdown", (event) => this.#point(event));
    on("click", open);
    on(
      "focus",
      () => this.#cursor ?? this.#moveTo(Infinity, hottestRanges(this.#grid)[0]?.row ?? 0),
    );
    on("keydown", (event) => (event.key === "Enter" ? open() : this.#onKey(event)));
    const resizes = new ResizeObserver(() => this.#draw());
    resizes.observe(plot);
    themeEvents.addEventListener("change", () => this.#draw(), { signal });
    signal.addEventListener("abort", () => resizes.disconnect());
  }

  /**
   * @param {import("./heat-grid.js").HeatGrid} grid
   * @param {(value: ?number) => string} format
   */
  show(grid, format) {
    const previous = this.#grid;
    this.#grid = grid;
    this.#format = format;
    this.#draw();
    if (!this.#cursor) {
      patch(this.#readout, muted(HINT));
      return;
    }
    // Columns and rows shift between refreshes; the cursor stays on its time and key.
    const time = previous.times[this.#cursor.column];
    const { hex } = previous.keys[this.#cursor.row];
    const row =
      hex === null
        ? this.#cursor.row
        : grid.keys.slice(0, -1).findLastIndex((edge) => edge.hex !== null && edge.hex <= hex);
    this.#moveTo(
      grid.times.findLastIndex((edge) => edge <= time),
      row,
    );
  }

  #window() {
    const { times } = this.#grid;
    return { from: times[0], to: times[times.length - 1] };
  }

  #draw() {
    if (!this.#grid) return;
    const { times, columns, rows, max } = this.#grid;
    const width = (this.#canvas.width = Math.round(this.#canvas.clientWidth * devicePixelRatio));
    const height = (this.#canvas.height = Math.round(this.#canvas.clientHeight * devicePixelRatio));
    const xs = times.map((time) => Math.round(position(this.#window(), time) * width));
    const ys = Array.from({ length: rows + 1 }, (_, row) => Math.round((row / rows) * height));
    const context = /** @type {CanvasRenderingContext2D} */ (this.#canvas.getContext("2d"));
    columns.forEach((column, i) => {
      if (column === null) return;
      context.fillStyle = heatColor(0);
      context.fillRect(xs[i], 0, xs[i + 1] - xs[i], height);
      column.forEach((value, row) => {
        if (!(value > 0)) return;
        context.fillStyle = heatColor(value / max);
        context.fillRect(xs[i], ys[row], xs[i + 1] - xs[i], ys[row + 1] - ys[row]);
      });
    });
    this.#renderAxes();
    const ramp = h("span", { class: "ramp", style: { background: heatGradient() } });
    patch(
      this.scale,
      "0",
      ramp,
      this.#format(max),
      columns.includes(null) && " · hatched: no report",
    );
  }

  #renderAxes() {
    const { keys, rows } = this.#grid;
    const every = Math.ceil((rows * KEY_LABEL_PIXELS_MIN) / this.#canvas.clientHeight);
    const keyLabels = keys.map((edge, row) => {
      const labelled = row === rows || (row % every === 0 && row + every <= rows);
      return (
        labelled &&
        h("span", { style: { top: percent(row / rows) } }, key(edge, row === 0 ? "start" : "end"))
      );
    });
    patch(this.#keyAxis, keyLabels);
    const timeLabels = timeTicks(this.#window(), this.#canvas.clientWidth).map(({ time, label }) =>
      h("span", { style: { left: percent(position(this.#window(), time)) } }, label),
    );
    patch(this.#timeAxis, timeLabels);
  }

  #point({ offsetX, offsetY }) {
    const { from, to } = this.#window();
    const time = from + (offsetX / this.#canvas.clientWidth) * (to - from);
    const row = Math.floor((offsetY / this.#canvas.clientHeight) * this.#grid.rows);
    this.#moveTo(
      this.#grid.times.findLastIndex((edge) => edge <= time),
      row,
    );
  }

  #onKey(event) {
    const step = event.shiftKey ? SHIFT_STEP : 1;
    const move = {
      ArrowLeft: [-step, 0],
      ArrowRight: [step, 0],
      ArrowUp: [0, -step],
      ArrowDown: [0, step],
      Home: [-Infinity, 0],
      End: [Infinity, 0],
    }[event.key];
    if (!move || !this.#cursor || event.altKey || event.metaKey) return;
    event.preventDefault();
    const { column, row } = this.#cursor;
    const { first, last } = cellRows(this.#grid, column, row);
    const from = move[1] === 0 ? row : move[1] < 0 ? first : last;
    this.#moveTo(column + move[0], from + move[1]);
  }

  #moveTo(wantedColumn, wantedRow) {
    const { times, keys, columns, rows } = this.#grid;
    const column = clamp(wantedColumn, columns.length);
    const row = clamp(wantedRow, rows);
    this.#cursor = { column, row };
    const [left, right] = [times[column], times[column + 1]].map((time) =>
      position(this.#window(), time),
    );
    const { first, last } = cellRows(this.#grid, column, row);
    this.#box.hidden = false;
    Object.assign(this.#box.style, {
      left: percent(left),
      width: percent(right - left),
      top: percent(first / rows),
      height: percent((last - first + 1) / rows),
    });
    const value = columns[column] ? this.#format(columns[column][row]) : "No report";
    const when = muted(` at ${clock(times[column])}–${clock(times[column + 1])}, from `);
    patch(
      this.#readout,
      h("b", {}, value),
      when,
      key(keys[first], "start"),
      muted(" to "),
      key(keys[last + 1], "end"),
      first < last && muted(", which was one Region then"),
    );
  }
}
