// Small elements that several pages share.

import { h, svg } from "./dom.js";
import { link } from "./route.js";
import { storeTitle } from "./store-names.js";

/** @typedef {import("./dom.js").Child} Child */
/** @typedef {"ok" | "warning" | "critical" | "info" | "neutral"} Tone */
/** @typedef {{text: string, hex: ?string, truncated?: boolean}} Key */

const CIRCLE = "M8 .5a7.5 7.5 0 1 0 0 15a7.5 7.5 0 0 0 0-15z";

// Each tone has its own outline and mark, so that colour is never the only signal.
const ICONS = {
  ok: [CIRCLE, "M4.8 8.3l2.2 2.2l4.2-4.6"],
  warning: [
    "M7 1.2a1.2 1.2 0 0 1 2 0l6.8 12.3a1 1 0 0 1-.9 1.5H1.1a1 1 0 0 1-.9-1.5z",
    "M8 6v3.5M8 12.2v.1",
  ],
  critical: ["M5 .5h6L15.5 5v6L11 15.5H5L.5 11V5z", "M5.5 5.5l5 5M10.5 5.5l-5 5"],
  info: [CIRCLE, "M8 7.5v4M8 4.6v.1"],
  neutral: [CIRCLE, "M5 8h6"],
};

/** @type {(tone: Tone) => SVGElement} */
export function icon(tone) {
  const [shape, mark] = ICONS[tone] ?? ICONS.neutral;
  const attributes = {
    class: "icon",
    viewBox: "0 0 16 16",
    "data-tone": tone,
    "aria-hidden": true,
  };
  return svg(
    "svg",
    attributes,
    svg("path", { class: "shape", d: shape }),
    svg("path", { class: "mark", d: mark }),
  );
}

/** @type {(tone: Tone, label: string) => HTMLElement} */
export const badge = (tone, label) =>
  h("span", { class: "badge", "data-tone": tone }, icon(tone), label);

/** @type {(tone: Tone, ...content: Child[]) => HTMLElement} */
export const iconLine = (tone, ...content) =>
  h("span", { class: "icon-line" }, icon(tone), h("span", {}, content));

/** @type {(tone: Tone, ...content: Child[]) => HTMLElement} */
export const notice = (tone, ...content) =>
  h("div", { class: "notice", "data-tone": tone }, iconLine(tone, content));

/** @type {(...content: Child[]) => HTMLElement} */
export const muted = (...content) => h("span", { class: "muted" }, content);

/**
 * Text from the cluster, isolated so that right-to-left characters cannot reorder its neighbours.
 * @type {(value: ?string) => HTMLElement}
 */
export const text = (value) => h("bdi", {}, value);

/** @type {(values: string[]) => Child[]} */
export const texts = (values) => values.map((value, index) => [index > 0 && ", ", text(value)]);

/**
 * One end of a key range; the empty key means that the range is unbounded on that side.
 * @type {(boundary: Key, side: "start" | "end") => HTMLElement}
 */
export function key(boundary, side) {
  if (boundary.text === "") return muted(side === "start" ? "(start)" : "(end)");
  const shown = boundary.text + (boundary.truncated ? "…" : "");
  return h("bdi", { class: "key", dir: "ltr", title: shown }, shown);
}

/**
 * A key that a store has reported, after the name of its keyspace if it has one.
 * @type {(row: {keyspace?: ?string, key: Key}) => Child}
 */
export const clientKey = (row) => [
  row.keyspace && h("span", { class: "chip", title: "Keyspace" }, text(row.keyspace)),
  row.key.text !== "" && key(row.key, "start"),
];

/** @type {(id: string) => HTMLElement} */
export const storeLink = (id) =>
  h("a", { href: link("topology", { store: id }) }, `Store\u00a0${storeTitle(id)}`);

/** @type {(id: string) => HTMLElement} */
export const regionLink = (id) => h("a", { href: link("regions", { by: "id", q: id }) }, id);

/** @type {(title: Child, aside: Child, ...content: Child[]) => HTMLElement} */
export function card(title, aside, ...content) {
  const header = h("header", {}, h("h2", {}, title), aside && h("div", { class: "muted" }, aside));
  return h("section", { class: "card" }, header, content);
}

/** @type {(title: string, ...hint: Child[]) => HTMLElement} */
export const empty = (title, ...hint) =>
  h("div", { class: "empty" }, h("strong", {}, title), h("p", {}, hint));

/**
 * A headline number.
 * @param {{label: string, value: string, note: Child, tone?: ?Tone, href?: string}} tile
 * @returns {HTMLElement}
 */
export function tile({ label, value, note, tone, href }) {
  const number = h("strong", {}, value, tone && icon(tone));
  return h(
    href ? "a" : "div",
    { class: "card tile", href },
    muted(label),
    number,
    h("small", {}, note),
  );
}

/**
 * A bar that illustrates a number shown beside it.
 * @type {(fraction: number, tone?: Tone) => HTMLElement}
 */
export function meter(fraction, tone = "info") {
  const filled = h("span", { style: { width: `${fraction * 100}%` } });
  return h("span", { class: "meter", "data-tone": tone, "aria-hidden": true }, filled);
}

/**
 * A list of names and values; entries without a value are left out.
 * @type {(entries: [string, Child][]) => HTMLElement}
 */
export function facts(entries) {
  const known = entries.filter(([, value]) => value != null && value !== false && value !== "");
  return h(
    "dl",
    { class: "facts" },
    known.map(([name, value]) => [h("dt", {}, name), h("dd", {}, value)]),
  );
}
