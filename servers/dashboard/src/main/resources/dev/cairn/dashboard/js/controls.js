// Drop-down lists whose value lives in the URL.

import { h } from "./dom.js";
import { setParams } from "./route.js";

/** @typedef {import("./route.js").Params} Params */

/**
 * @typedef {object} Choice
 * @property {HTMLElement} element the list with its label
 * @property {HTMLSelectElement} select
 * @property {(params: Params) => string} read the value in the URL if valid, else the default
 * @property {(params: Params) => void} show selects that value
 */

/** @type {[string, string][]} */
const RANGES = [
  ["5", "Last 5 minutes"],
  ["15", "Last 15 minutes"],
  ["60", "Last hour"],
  ["360", "Last 6 hours"],
  ["1440", "Last 24 hours"],
];

/**
 * @param {object} spec
 * @param {string} spec.id
 * @param {string} spec.label
 * @param {string} spec.param the name in the URL
 * @param {[string, string][]} spec.options values and their titles
 * @param {string} [spec.initial] the default value; the first option unless given
 * @param {(value: string) => void} [spec.onChange] replaces setting the parameter
 * @returns {Choice}
 */
export function choice({ id, label, param, options, initial = options[0][0], onChange }) {
  const select = h(
    "select",
    { id },
    options.map(([value, title]) => h("option", { value }, title)),
  );
  const changed = onChange ?? ((value) => setParams({ [param]: value }));
  select.addEventListener("change", () => changed(select.value));
  const read = (params) =>
    options.some(([value]) => value === params[param]) ? params[param] : initial;
  const show = (params) => {
    select.value = read(params);
  };
  return { element: h("label", {}, label, select), select, read, show };
}

/** @type {(minutesMax?: number) => Choice} the time range, in minutes */
export function rangeChoice(minutesMax = Infinity) {
  const options = RANGES.filter(([minutes]) => Number(minutes) <= minutesMax);
  return choice({ id: "range", label: "Range", param: "minutes", options, initial: "15" });
}
