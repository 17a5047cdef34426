// A data table that scrolls within its card.

import { h } from "./dom.js";
import { card, empty } from "./widgets.js";

/** @typedef {import("./dom.js").Child} Child */

/**
 * @template T
 * @typedef {object} Column
 * @property {string} title
 * @property {(item: T) => Child} cell
 * @property {"number" | "tight" | "wide" | "client"} [kind]
 */

/**
 * @template T
 * @param {object} spec
 * @param {string} spec.label the accessible name
 * @param {string} [spec.id]
 * @param {Column<T>[]} spec.columns
 * @param {T[]} spec.items
 * @param {(item: T) => Record<string, unknown>} [spec.attributes] of an item's row
 * @param {(item: T) => Child} [spec.after] further rows below an item's row
 * @returns {HTMLElement}
 */
export function table({ label, id, columns, items, attributes, after }) {
  const titles = columns.map(({ title, kind }) => h("th", { scope: "col", class: kind }, title));
  const rows = items.map((item) => [
    h(
      "tr",
      attributes?.(item),
      columns.map(({ cell, kind }) => h("td", { class: kind }, cell(item))),
    ),
    after?.(item),
  ]);
  return h(
    "div",
    { class: "table-scroll", role: "group", "aria-label": label, tabindex: 0 },
    h("table", { class: "table", id }, h("thead", {}, h("tr", {}, titles)), h("tbody", {}, rows)),
  );
}

/**
 * A card that holds only a table.
 * @param {string} label
 * @param {string} note
 * @param {Column<any>[]} columns
 * @param {any[]} items
 * @param {Pick<Parameters<typeof table<any>>[0], "attributes" | "after">} [rows] as for `table`
 * @returns {HTMLElement}
 */
export function tableCard(label, note, columns, items, rows = {}) {
  if (items.length === 0) return card(label, note, empty("None"));
  const content = table({ label, columns, items, ...rows });
  return card(label, note, h("div", { class: "limited" }, content));
}
