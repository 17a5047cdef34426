// One PD member or store on the Topology page: a summary that opens to its readiness checks.

import { h } from "../dom.js";
import { UNKNOWN, bytes, capitalize, count, dateTime, duration, percent } from "../format.js";
import { storeTitle } from "../store-names.js";
import { badge, facts, iconLine, muted, text } from "../widgets.js";

/** @typedef {{compact: boolean, open: boolean, now: number}} View */

const HEALTH_TONES = { healthy: "ok", suspect: "warning", unhealthy: "critical" };
const CHECK_TONES = { ok: "ok", warn: "warning", fail: "critical" };

/** @type {(node: object) => boolean} */
export function needsAttention(node) {
  if (node.state === "Tombstone") return false;
  return healthOf(node) !== "healthy" || Boolean(node.evicted) || node.readiness?.ready === false;
}

/** @type {(store: object, view: View) => HTMLElement} */
export function storeNode(store, view) {
  const number = (label, value) => h("span", {}, `${label} `, h("b", {}, value));
  const numbers = h(
    "span",
    { class: "node-numbers" },
    number("Leaders", count(store.leaders)),
    number("Regions", count(store.regions)),
    number("Slow score", count(store.slowScore)),
    number("Disk", store.capacity ? percent(1 - store.available / store.capacity) : UNKNOWN),
  );
  const reasons = store.reasons.map((reason) =>
    iconLine(
      store.state === "Tombstone" ? "neutral" : HEALTH_TONES[store.health],
      text(capitalize(reason)),
    ),
  );
  const notes = store.notes?.map((note) => iconLine("info", text(capitalize(note))));
  const eviction = store.evicted && iconLine("warning", "Leaders evicted: ", text(store.evicted));
  return node(store, view, {
    attributes: { "data-key": `store ${store.id}`, "data-store-id": store.id },
    title: [
      h("b", {}, `Store ${storeTitle(store.id)}`),
      muted(text(store.address)),
      store.state !== "Up" && chip(store.state),
    ],
    summary: [numbers, reasons, notes, eviction],
    details: [
      ["State", store.state],
      [
        "Last heartbeat",
        store.heartbeatAgeMillis != null && `${duration(store.heartbeatAgeMillis)} ago`,
      ],
      ["Started", store.startTime ? dateTime(store.startTime) : null],
      [
        "Disk",
        store.capacity
          ? `${bytes(store.used)} of data, ${bytes(store.available)} free of ${bytes(store.capacity)}`
          : null,
      ],
      ["Status address", store.statusAddress && text(store.statusAddress)],
      ["Cairn version", store.cairnVersion ? text(store.cairnVersion) : "Not reported"],
      ["Compatible with TiKV", store.version && text(store.version)],
    ],
  });
}

/** @type {(pd: object, view: View) => HTMLElement} */
export function pdNode(pd, view) {
  return node(
    pd,
    { ...view, open: false },
    {
      attributes: { "data-key": `pd ${pd.id}`, "data-pd-name": pd.name },
      title: [
        h("b", {}, !/^pd/i.test(pd.name) && "PD ", text(pd.name)),
        pd.leader && chip("Leader"),
        pd.voter === false && chip("Joining"),
      ],
      summary: [],
      details: [
        ["Client URL", pd.url && text(pd.url)],
        ["Member id", pd.id],
      ],
    },
  );
}

function healthOf(member) {
  return member.health ?? (member.healthy ? "healthy" : "unhealthy");
}

function chip(...content) {
  return h("span", { class: "chip" }, content);
}

function node(member, view, { attributes, title, summary, details }) {
  const health = member.state === "Tombstone" ? "removed" : healthOf(member);
  const status =
    health === "removed"
      ? badge("neutral", "Removed")
      : badge(HEALTH_TONES[health], capitalize(health));
  const chips = member.labels.map(({ key, value }) => chip(muted(text(key), "="), text(value)));
  const labels = chips.length > 0 && h("span", { class: "chips" }, chips);
  const showReadiness = !view.compact || member.readiness?.ready === false;
  return h(
    "details",
    { class: "node", "data-health": health, open: view.open ? "" : null, ...attributes },
    h(
      "summary",
      {},
      h("span", { class: "node-title" }, title, status),
      summary,
      showReadiness && readinessSummary(member.readiness),
      !view.compact && labels,
    ),
    h(
      "div",
      { class: "node-details" },
      checks(member.readiness, view.now),
      facts(details),
      view.compact && labels,
    ),
  );
}

function readinessSummary(readiness) {
  if (readiness?.ready == null) return iconLine("neutral", muted("Readiness unknown"));
  const passed = readiness.checks.filter(({ status }) => status === "ok").length;
  const tally = muted(` · ${passed} of ${readiness.checks.length} checks pass`);
  if (!readiness.ready) return iconLine("critical", "Not ready", tally);
  return iconLine(passed < readiness.checks.length ? "warning" : "ok", "Ready", tally);
}

function checks(readiness, now) {
  if (!readiness) return null;
  const failingFirst = readiness.checks.toSorted(
    (a, b) => Number(a.status === "ok") - Number(b.status === "ok"),
  );
  const items = failingFirst.map(({ name, status, detail }) =>
    h(
      "li",
      { class: detail ? "whole-row" : null },
      iconLine(
        CHECK_TONES[status],
        text(name),
        h("span", { class: "unseen" }, ` ${status}`),
        " ",
        muted(text(detail)),
      ),
    ),
  );
  return h(
    "ul",
    { class: "checks", "aria-label": "Readiness checks" },
    items,
    readiness.error && h("li", { class: "whole-row" }, iconLine("neutral", text(readiness.error))),
    readiness.checkedAt
      ? h("li", { class: "whole-row muted" }, `Checked ${duration(now - readiness.checkedAt)} ago`)
      : null,
  );
}
