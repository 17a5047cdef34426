// The search form of the Regions page.

import { InvalidRequest } from "../api.js";
import { choice } from "../controls.js";
import { h } from "../dom.js";
import { setParams } from "../route.js";

/** @typedef {import("../route.js").Params} Params */

/** @type {[string, string][]} */
const KINDS = [
  ["key", "Transactional key"],
  ["raw", "Raw key"],
  ["hex", "Key in hex"],
  ["id", "Region id"],
];
/** @type {[string, string][]} */
const FILTERS = [
  ["all", "All Regions"],
  ["under-replicated", "Under-replicated"],
  ["leaderless", "Leaderless"],
  ["pending", "With a pending peer"],
  ["operator", "With an operator"],
];
const PLACEHOLDERS = {
  key: "user:42, with \\xHH for other bytes",
  raw: "user:42, with \\xHH for other bytes",
  hex: "757365723a3432",
  id: "42",
};

/**
 * @returns {{
 *   element: HTMLElement,
 *   show: (params: Params) => void,
 *   query: (params: Params) => Params,
 *   setCluster: (meta: {redacted: boolean, apiV2?: boolean}) => void,
 * }} `query` gives the parameters for the API, or throws InvalidRequest
 */
export function regionSearch() {
  const input = h("input", {
    id: "region-query",
    type: "search",
    "aria-label": "Key or id",
    autocomplete: "off",
    spellcheck: false,
  });
  const keyspace = h("input", {
    id: "region-keyspace",
    "aria-label": "Keyspace",
    placeholder: "Keyspace",
    spellcheck: false,
    hidden: "",
  });
  const by = choice({
    id: "region-by",
    label: "Search by",
    param: "by",
    options: KINDS,
    onChange: showPlaceholder,
  });
  const filter = choice({
    id: "region-filter",
    label: "Show",
    param: "filter",
    options: FILTERS,
    onChange: submit,
  });
  const button = h("button", { type: "submit" }, "Search");
  const element = h(
    "form",
    { class: "controls search", role: "search" },
    by.element,
    keyspace,
    input,
    button,
    filter.element,
  );
  let shownSearch = null;

  function showPlaceholder() {
    input.placeholder = PLACEHOLDERS[by.select.value];
  }

  function submit() {
    setParams({
      by: by.select.value,
      q: input.value,
      keyspace: keyspace.value.trim(),
      filter: filter.select.value,
      from: null,
      open: null,
    });
  }

  element.addEventListener("submit", (event) => {
    event.preventDefault();
    submit();
  });

  return {
    element,
    show(params) {
      filter.show(params);
      // Opening a Region or turning the page keeps text that has not been submitted.
      const search = `${by.read(params)} ${params.keyspace ?? ""} ${params.q ?? ""}`;
      if (search === shownSearch) return;
      shownSearch = search;
      by.show(params);
      input.value = params.q ?? "";
      keyspace.value = params.keyspace ?? "";
      showPlaceholder();
    },
    query: (params) => ({
      ...searchParams(by.read(params), params.q ?? ""),
      keyspace: params.keyspace,
      filter: filter.read(params),
    }),
    setCluster({ redacted, apiV2 }) {
      keyspace.hidden = !apiV2 || redacted;
      for (const option of by.select.options) option.disabled = redacted && option.value !== "id";
      if (redacted) by.select.value = "id";
      showPlaceholder();
    },
  };
}

function searchParams(by, typed) {
  const q = by === "key" || by === "raw" ? typed : typed.trim();
  if (q === "") return {};
  if (by === "id" && !/^\d+$/.test(q))
    throw new InvalidRequest("A Region id is a decimal number, such as 42.");
  if (by === "hex" && !/^([0-9a-f]{2})+$/i.test(q)) {
    throw new InvalidRequest(
      "A key in hex has two digits (0-9, a-f) for each byte, such as 757365723a3432.",
    );
  }
  return { by, q };
}
