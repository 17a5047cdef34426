// The time axis that the line charts, the timeline and the heat map share.

import { clock } from "../format.js";

/** @typedef {{from: number, to: number}} TimeWindow */

const MINUTE = 60_000;
const TICK_STEPS = [1 / 12, 1 / 6, 0.25, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720].map(
  (m) => m * MINUTE,
);
const TICK_PIXELS_MIN = 84;

/**
 * The chosen range, narrowed to the history that exists so that a new cluster fills its charts.
 * @param {object} series an answer of the series API
 * @param {number} minutes
 * @param {number[]} [otherTimes] further times to include
 * @returns {TimeWindow}
 */
export function timeWindow(series, minutes, otherTimes = []) {
  const firstReport = series.time.find(
    (_, i) => series.readOps[i] !== null || series.writeOps[i] !== null,
  );
  return windowUpTo(series.meta.time, minutes, [firstReport ?? Infinity, ...otherTimes]);
}

/**
 * The last minutes before `to`, narrowed to the earliest of `times`.
 * @type {(to: number, minutes: number, times: number[]) => TimeWindow}
 */
export function windowUpTo(to, minutes, times) {
  const earliest = Math.min(to - MINUTE, ...times);
  return { from: Math.max(earliest, to - minutes * MINUTE), to };
}

/**
 * Where a time lies in a window, from 0 to 1.
 * @type {(window: TimeWindow, time: number) => number}
 */
export function position({ from, to }, time) {
  return Math.min(1, Math.max(0, (time - from) / (to - from)));
}

/**
 * Round local times within a window, far enough apart for their labels.
 * @type {(window: TimeWindow, pixels: number) => {time: number, label: string}[]}
 */
export function timeTicks({ from, to }, pixels) {
  const step =
    TICK_STEPS.find((millis) => (millis / (to - from)) * pixels >= TICK_PIXELS_MIN) ??
    TICK_STEPS[TICK_STEPS.length - 1];
  const offset = new Date(from).getTimezoneOffset() * MINUTE;
  const ticks = [];
  for (let time = Math.ceil((from - offset) / step) * step + offset; time <= to; time += step) {
    ticks.push({ time, label: step < MINUTE ? clock(time) : clock(time).slice(0, 5) });
  }
  return ticks;
}
