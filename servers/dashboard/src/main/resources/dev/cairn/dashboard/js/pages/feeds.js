// Change feeds: the subscriptions on each store, and the standby clusters.

import { get } from "../api.js";
import { h, patch } from "../dom.js";
import { dateTime, duration } from "../format.js";
import { table } from "../table.js";
import { badge, card, empty, storeLink, text } from "../widgets.js";

/** @type {import("../table.js").Column<any>} */
const LAG = {
  title: "Lag",
  kind: "number",
  cell: ({ lagMillis, lagging }) => [
    lagging && [badge("warning", "Lagging"), " "],
    duration(lagMillis),
  ],
};

/** @type {() => import("../main.js").Page} */
export function feedsPage() {
  const body = h("div", { class: "stack" });
  return {
    summary: "Who follows the changes of this cluster, and how far behind they are.",
    body,
    load: () => get("feeds"),
    render({ stores, standbys }) {
      patch(body, storesCard(stores), standbysCard(standbys));
    },
  };
}

function storesCard(stores) {
  if (stores.length === 0) {
    const hint = [h("code", {}, "cairn watch"), " opens one."];
    return card("Feeds", null, empty("No change feed is open", hint));
  }
  /** @type {import("../table.js").Column<any>[]} */
  const columns = [
    { title: "Store", kind: "wide", cell: ({ id }) => storeLink(id) },
    { title: "Streams", kind: "number", cell: ({ streams }) => String(streams) },
    { title: "Subscriptions", kind: "number", cell: ({ subscriptions }) => String(subscriptions) },
    { title: "Catching up", kind: "number", cell: ({ scans }) => String(scans) },
    LAG,
  ];
  return card("Feeds", null, table({ label: "Feeds by store", columns, items: stores }));
}

function standbysCard(standbys) {
  if (standbys.length === 0) {
    const hint = [h("code", {}, "cairn replicate"), " keeps one."];
    return card("Standbys", null, empty("No standby cluster", hint));
  }
  /** @type {import("../table.js").Column<any>[]} */
  const columns = [
    { title: "Cluster", kind: "wide", cell: ({ id }) => text(id) },
    { title: "Checkpoint", kind: "tight", cell: ({ checkpointTime }) => dateTime(checkpointTime) },
    { title: "Holds GC until", kind: "tight", cell: ({ expiresAt }) => dateTime(expiresAt) },
    LAG,
  ];
  return card(
    "Standbys",
    "Including those whose first copy is incomplete",
    table({ label: "Standby clusters", columns, items: standbys }),
  );
}
