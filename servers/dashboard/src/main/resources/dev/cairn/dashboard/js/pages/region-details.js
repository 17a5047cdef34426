// An opened Region: its whole keys, its operator and the lag of each peer.

import { h } from "../dom.js";
import { capitalize, count, duration } from "../format.js";
import { table } from "../table.js";
import { badge, card, facts, iconLine, key, storeLink, text } from "../widgets.js";

/**
 * @param {object} region an entry of the regions API
 * @param {{error?: string, lag?: object}} details the answer of the region API, or why there is none
 * @returns {HTMLElement}
 */
export function regionDetails(region, details) {
  const { start, end, operator } = region;
  const hex = (boundary) =>
    boundary.hex && h("bdi", { class: "key" }, boundary.hex, boundary.truncated && "…");
  const summary = facts([
    ["Start key", key(start, "start")],
    ["Start in hex", hex(start)],
    ["End key", key(end, "end")],
    ["End in hex", hex(end)],
    ["Epoch", `version ${region.version}, configuration ${region.confVer}`],
    [
      "Operator",
      operator && [
        text(operator.name),
        ` (${operator.kind}), running for ${duration(operator.seconds * 1000)}`,
      ],
    ],
    ["Step", operator && [`${operator.stepIndex + 1} of ${operator.steps}: `, text(operator.step)]],
  ]);
  const error = details.error ?? details.lag.error;
  const problem = error && h("div", { class: "card-body" }, iconLine("warning", text(error)));
  return h(
    "div",
    { class: "pair" },
    card(
      "Peers",
      "Raft log indexes; behind = committed but not applied",
      problem,
      peerTable(region, details.lag),
    ),
    summary,
  );
}

function peerTable(region, lag) {
  const progress = (field) => (peer) => count(lag?.peers.find(({ id }) => id === peer.id)?.[field]);
  return table({
    label: `Peers of Region ${region.id}`,
    id: "region-peers",
    items: region.peers,
    attributes: ({ id }) => ({ "data-key": id }),
    columns: [
      { title: "Store", cell: ({ store }) => storeLink(store) },
      { title: "Role", cell: ({ leader, role }) => (leader ? "Leader" : capitalize(role)) },
      { title: "State", cell: peerState },
      { title: "Last", kind: "number", cell: progress("lastIndex") },
      { title: "Applied", kind: "number", cell: progress("appliedIndex") },
      { title: "Behind", kind: "number", cell: progress("entriesBehind") },
    ],
  });
}

function peerState({ state, downSeconds }) {
  if (state === "down")
    return badge("critical", downSeconds ? `Down ${duration(downSeconds * 1000)}` : "Down");
  return state === "pending" ? badge("warning", "Pending") : badge("ok", "OK");
}
