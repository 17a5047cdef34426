// The heat map's colours. Brightness changes steadily with the value, so hue is not needed.

import { isDark } from "../theme.js";

const LIGHT = [
  [247, 249, 252],
  [253, 226, 160],
  [247, 152, 72],
  [206, 58, 72],
  [88, 18, 92],
];
const DARK = [
  [16, 21, 30],
  [66, 30, 112],
  [176, 54, 98],
  [245, 133, 52],
  [252, 240, 168],
];

/**
 * The colour of a value. The scale is a square root, which keeps light load visible beside a hot range.
 * @param {number} fraction of the largest value
 * @returns {string}
 */
export function heatColor(fraction) {
  const stops = isDark() ? DARK : LIGHT;
  const scaled = Math.sqrt(fraction) * (stops.length - 1);
  const lower = Math.min(Math.floor(scaled), stops.length - 2);
  const mixed = stops[lower].map(
    (channel, i) => channel + (stops[lower + 1][i] - channel) * (scaled - lower),
  );
  return `rgb(${mixed.map(Math.round).join(" ")})`;
}

/** @returns {string} the scale from zero to the largest value, as a CSS gradient */
export function heatGradient() {
  const stops = Array.from({ length: 21 }, (_, i) => heatColor(i / 20));
  return `linear-gradient(to right, ${stops.join(", ")})`;
}
