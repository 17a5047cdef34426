// Formats numbers and times. Null means unknown and is shown as a dash, never as zero.

/** Shown in place of an unknown value. */
export const UNKNOWN = "–";

const INTEGER = new Intl.NumberFormat("en-US", { maximumFractionDigits: 0 });
const ROUNDED = new Intl.NumberFormat("en-US", { maximumSignificantDigits: 3 });
const COMPACT = new Intl.NumberFormat("en-US", {
  maximumSignificantDigits: 3,
  notation: "compact",
});
const BYTE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

/** @type {(value: ?number) => string} */
export const count = (value) => (value == null ? UNKNOWN : INTEGER.format(value));

/** @type {(value: number, noun: string) => string} */
export const plural = (value, noun) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;

/** @type {(value: ?number) => string} */
export const rate = (value) => (value == null ? UNKNOWN : `${COMPACT.format(value)}/s`);

/** @type {(value: ?number) => string} */
export const byteRate = (value) => (value == null ? UNKNOWN : `${bytes(value)}/s`);

/** @type {(fraction: number) => string} */
export const percent = (fraction) => `${Math.round(fraction * 100)}%`;

/** @type {(millis: ?number) => string} */
export function latency(millis) {
  if (millis == null) return UNKNOWN;
  return millis < 1000 ? `${ROUNDED.format(millis)} ms` : `${ROUNDED.format(millis / 1000)} s`;
}

/** @type {(value: ?number) => string} */
export function bytes(value) {
  if (value == null) return UNKNOWN;
  let unit = 0;
  while (value >= 1024 ** (unit + 1) && unit < BYTE_UNITS.length - 1) unit++;
  const scaled = value / 1024 ** unit;
  return `${(scaled < 100 ? ROUNDED : INTEGER).format(scaled)} ${BYTE_UNITS[unit]}`;
}

/**
 * A duration in its two largest units, such as "3 min 20 s".
 * @type {(millis: ?number) => string}
 */
export function duration(millis) {
  if (millis == null) return UNKNOWN;
  const seconds = Math.max(0, Math.round(millis / 1000));
  /** @type {[number, string][]} */
  const parts = [
    [Math.floor(seconds / 86400), "d"],
    [Math.floor(seconds / 3600) % 24, "h"],
    [Math.floor(seconds / 60) % 60, "min"],
    [seconds % 60, "s"],
  ];
  const first = parts.findIndex(([amount]) => amount > 0);
  if (first < 0) return "0 s";
  return parts
    .slice(first, first + 2)
    .filter(([amount]) => amount > 0)
    .flat()
    .join(" ");
}

/**
 * The local time of day, as HH:MM:SS.
 * @type {(time: ?number) => string}
 */
export function clock(time) {
  if (time == null) return UNKNOWN;
  const date = new Date(time);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map(twoDigits).join(":");
}

/**
 * The local date and time, as YYYY-MM-DD HH:MM:SS.
 * @type {(time: ?number) => string}
 */
export function dateTime(time) {
  if (time == null) return UNKNOWN;
  const date = new Date(time);
  const day = [date.getFullYear(), date.getMonth() + 1, date.getDate()].map(twoDigits).join("-");
  return `${day} ${clock(time)}`;
}

/**
 * The time of day, with the date unless it is today.
 * @type {(time: number) => string}
 */
export function moment(time) {
  return new Date(time).toDateString() === new Date().toDateString() ? clock(time) : dateTime(time);
}

/** @type {(word: string) => string} */
export const capitalize = (word) => word.charAt(0).toUpperCase() + word.slice(1);

function twoDigits(value) {
  return String(value).padStart(2, "0");
}
