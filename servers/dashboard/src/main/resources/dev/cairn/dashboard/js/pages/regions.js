// Regions: search by key or id, and list Regions with their peers and running operators.

import { InvalidRequest, get } from "../api.js";
import { h, patch } from "../dom.js";
import { bytes, capitalize, count, plural } from "../format.js";
import { linkWith } from "../route.js";
import { storeTitle } from "../store-names.js";
import { table } from "../table.js";
import { badge, card, empty, iconLine, key, muted, notice, text } from "../widgets.js";
import { regionDetails } from "./region-details.js";
import { regionSearch } from "./region-search.js";

const PAGE_SIZE = "50";
const PROBLEM_TONES = {
  leaderless: "critical",
  "under-replicated": "warning",
  pending: "warning",
  unreported: "neutral",
};

/** @type {() => import("../main.js").Page} */
export function regionsPage() {
  const search = regionSearch();
  const body = h("div");
  let shownFrom;
  let shownSearch;
  return {
    summary: "Key ranges and their replicas. Open a Region to see how far each peer lags.",
    form: search.element,
    body,
    showParams(params) {
      search.show(params);
      const wanted = JSON.stringify([params.by, params.keyspace, params.q, params.filter]);
      // The previous result must not pass for that of this search.
      if (wanted !== shownSearch) patch(body, empty("Searching…", "PD has not answered yet."));
      shownSearch = wanted;
    },
    showOverview: ({ meta }) => search.setCluster(meta),
    async load(params) {
      try {
        const list = await get("regions", {
          ...search.query(params),
          from: params.from,
          limit: PAGE_SIZE,
        });
        const opened = openedRegion(list, params);
        // The list stays usable when the stores do not answer.
        const details =
          opened &&
          (await get("region", { id: opened }).catch((error) => ({ error: error.message })));
        return { list, opened, details };
      } catch (error) {
        if (error instanceof InvalidRequest) return { refusal: error.message };
        throw error;
      }
    },
    render({ refusal, ...found }, params) {
      patch(body, refusal ? refusalNotice(refusal, params) : results(found, params));
      if (params.from !== shownFrom) scrollTo(0, 0);
      shownFrom = params.from;
    },
  };
}

function refusalNotice(message, params) {
  const restart = params.from && h("a", { href: linkWith({ from: null }) }, "First page");
  return h("div", { role: "alert" }, notice("warning", text(message), restart && [" · ", restart]));
}

// The result of a search by id is open until the user closes it.
function openedRegion({ regions }, params) {
  const id = params.open ?? (params.by === "id" && params.q ? regions[0]?.id : null);
  return regions.some((region) => region.id === id) ? id : null;
}

function results({ list, opened, details }, params) {
  const { regions, matched, total, next, note } = list;
  const title =
    matched === total ? plural(total, "Region") : `${count(matched)} of ${plural(total, "Region")}`;
  const pageLink = (label, from) =>
    h("a", { class: "button", "data-key": label, href: linkWith({ from, open: null }) }, label);
  const paging = [
    params.from && pageLink("First page", null),
    next && pageLink("Next page", next),
  ].filter(Boolean);
  const columns = regionColumns(opened);
  const detailsRow = (region) =>
    h(
      "tr",
      { class: "region-details", "data-key": "details" },
      h("td", { colspan: columns.length }, regionDetails(region, details)),
    );
  const rows = table({
    label: "Regions",
    columns,
    items: regions,
    attributes: ({ id, match }) => ({ "data-key": id, "data-region-id": id, "data-match": match }),
    after: (region) => region.id === opened && detailsRow(region),
  });
  return card(
    title,
    regions.length > 0 && `${count(regions.length)} shown, in key order · ★ marks the leader`,
    note && h("div", { class: "card-body" }, iconLine("info", text(note))),
    regions.length > 0 ? rows : nothingFound(total),
    paging.length > 0 && h("nav", { class: "card-foot", "aria-label": "Result pages" }, paging),
  );
}

function nothingFound(total) {
  return total === 0
    ? empty("No Regions yet", "The first store creates a Region when it joins the cluster.")
    : empty("No Region matches", "Change the search, or show all Regions.");
}

/** @returns {import("../table.js").Column<any>[]} */
function regionColumns(opened) {
  const toggle = ({ id, match }) => [
    h(
      "a",
      { href: linkWith({ open: id === opened ? "none" : id }), "aria-expanded": id === opened },
      `${id === opened ? "▾" : "▸"} ${id}`,
    ),
    match && [" ", h("span", { class: "chip", "data-tone": "info" }, "match")],
  ];
  return [
    { title: "Region", kind: "tight", cell: toggle },
    { title: "Start key", cell: ({ start }) => key(start, "start") },
    { title: "End key", cell: ({ end }) => key(end, "end") },
    { title: "Size", kind: "number", cell: ({ size }) => bytes(size) },
    { title: "Keys", kind: "number", cell: ({ keys }) => count(keys) },
    {
      title: "Peers by store",
      cell: ({ peers }) => h("span", { class: "chips peers" }, peers.map(peerChip)),
    },
    {
      title: "Status",
      cell: ({ problems }) => h("span", { class: "chips" }, statusBadges(problems)),
    },
    { title: "Operator", cell: ({ operator }) => operatorSummary(operator) },
  ];
}

function peerChip({ store, role, leader, state }) {
  const tone = { down: "critical", pending: "warning" }[state];
  const words = [
    leader && "★",
    storeTitle(store),
    role !== "voter" && role,
    state !== "ok" && state,
  ].filter(Boolean);
  return h(
    "span",
    { class: "chip peer", "data-tone": tone, "data-leader": leader },
    words.join(" "),
  );
}

function statusBadges(problems) {
  if (problems.length === 0) return badge("ok", "OK");
  return problems.map((problem) => badge(PROBLEM_TONES[problem] ?? "warning", capitalize(problem)));
}

function operatorSummary(operator) {
  if (!operator) return muted("None");
  return [
    h("bdi", { class: "name" }, operator.name),
    " ",
    muted(`${operator.stepIndex + 1}/${operator.steps}`),
  ];
}
