// Topology: PD members and stores, grouped by their location labels.

import { get } from "../api.js";
import { choice } from "../controls.js";
import { h, patch } from "../dom.js";
import { plural } from "../format.js";
import { link } from "../route.js";
import { storeTitle } from "../store-names.js";
import { card, empty, muted, notice, text } from "../widgets.js";
import { needsAttention, pdNode, storeNode } from "./topology-node.js";

const DEFAULT_LEVELS = ["zone", "rack", "host"];
/** With more nodes than this, each takes two lines until it is opened. */
const EXPANDED_NODES_MAX = 12;
/** Up to this many nodes, the stores start out opened. */
const OPENED_NODES_MAX = 6;

const naturalOrder = new Intl.Collator("en", { numeric: true }).compare;
const isStore = (node) => "address" in node;
const labelValue = (node, name) => node.labels.find(({ key }) => key === name)?.value ?? "";

/** @type {() => import("../main.js").Page} */
export function topologyPage() {
  /** @type {[string, string][]} */
  const options = [
    ["all", "All nodes"],
    ["problems", "Nodes with problems"],
  ];
  const filter = choice({ id: "node-filter", label: "Show", param: "show", options });
  const body = h("div", { class: "stack" });
  return {
    summary: "PD members and stores by location. Open one for its readiness checks.",
    controls: [filter.element],
    body,
    showParams: filter.show,
    load: () => get("topology"),
    render(topology, params) {
      const stores = topology.stores.toSorted((a, b) => naturalOrder(a.id, b.id));
      // PD members are listed apart from the locations.
      const all = [...topology.pds.map((pd) => ({ labels: [], ...pd })), ...stores];
      const nodes = params.store
        ? stores.filter(({ id }) => id === params.store)
        : all.filter((node) => filter.read(params) === "all" || needsAttention(node));
      const wanted = topology.locationLabels.length > 0 ? topology.locationLabels : DEFAULT_LEVELS;
      const levels = wanted.filter((name) => all.some((node) => labelValue(node, name)));
      const compact = nodes.length > EXPANDED_NODES_MAX;
      const view = { compact, open: nodes.length <= OPENED_NODES_MAX, now: topology.meta.time };
      const showAll = h("a", { href: link("topology") }, "Show all nodes");
      patch(
        body,
        params.store &&
          notice("info", "Showing only store ", text(storeTitle(params.store)), ". ", showAll),
        stores.length === 0 && notice("info", "No store has joined this cluster yet."),
        compact && filter.read(params) === "all" && problemsNotice(all),
        nodes.length > 0 ? zones(nodes, levels, view) : nothingFound(params),
      );
    },
  };
}

function problemsNotice(nodes) {
  const problems = nodes.filter(needsAttention).length;
  const show = h("a", { href: link("topology", { show: "problems" }) }, "Show only these");
  return (
    problems > 0 && notice("warning", `Problems on ${problems} of ${nodes.length} nodes. `, show)
  );
}

function nothingFound(params) {
  const message = params.store
    ? empty("No such store", "PD does not know a store with this id.")
    : empty("No problems", "Every PD member and store is healthy, and no readiness check fails.");
  return h("div", { class: "card" }, message);
}

// One card for each value of the top level. Nodes without any location get a full-width card.
function zones(nodes, levels, view) {
  const [top, ...lower] = levels;
  const isLocated = (node) => levels.some((level) => labelValue(node, level));
  const kind = (node) => (isStore(node) ? "Stores without location labels" : "PD members");
  const unlocated = Map.groupBy(
    nodes.filter((node) => !isLocated(node)),
    kind,
  );
  const wideCards = [...unlocated].map(([title, members]) => {
    const grid = h("div", { class: "node-grid" }, locations(members, [], view));
    return h("div", { "data-key": title }, card(title, census(members), grid));
  });
  const zoneCards = groupBy(nodes.filter(isLocated), top).map(([value, members]) => {
    const zone = card(locationName(top, value), census(members), locations(members, lower, view));
    return h("div", { "data-key": value }, zone);
  });
  return h(
    "div",
    { class: view.compact ? "stack nodes compact" : "stack nodes", "data-key": "nodes" },
    wideCards,
    zoneCards.length > 0 && h("div", { class: "zones" }, zoneCards),
  );
}

/** @type {(nodes: object[], levels: string[], view: object) => import("../dom.js").Child} */
function locations(nodes, [level, ...lower], view) {
  if (!level)
    return nodes.map((node) => (isStore(node) ? storeNode(node, view) : pdNode(node, view)));
  return groupBy(nodes, level).map(([value, members]) => {
    const content = locations(members, lower, view);
    if (value === "") return content;
    const heading = h("h3", { class: "location-name" }, locationName(level, value));
    return h("div", { class: "location", "data-key": `${level}=${value}` }, heading, content);
  });
}

// Nodes without the label come first, so that they do not appear under another group's heading.
function groupBy(nodes, level) {
  return [...Map.groupBy(nodes, (node) => labelValue(node, level))].sort(([a], [b]) =>
    naturalOrder(a, b),
  );
}

function locationName(level, value) {
  return value === "" ? ["No ", text(level), " label"] : [muted(text(level)), " ", text(value)];
}

function census(nodes) {
  const stores = nodes.filter(isStore);
  const pds = nodes.length - stores.length;
  const leaders = stores.reduce((sum, store) => sum + store.leaders, 0);
  const problems = nodes.filter(needsAttention).length;
  return [
    pds > 0 && plural(pds, "PD"),
    stores.length > 0 && `${plural(stores.length, "store")} · ${plural(leaders, "leader")}`,
    problems > 0 && `${problems} with problems`,
  ]
    .filter(Boolean)
    .join(" · ");
}
