// Clients: who holds the locks and causes the load.
import { get } from "../api.js";
import { h, patch } from "../dom.js";
import { byteRate, count, duration, moment, plural, rate, UNKNOWN } from "../format.js";
import { tableCard } from "../table.js";
import { clientKey, muted, notice, text, texts } from "../widgets.js";

/** @typedef {import("../table.js").Column<any>} Column */

/** @type {(name: string) => HTMLElement} */
const client = (name) => (name ? text(name) : muted("unknown"));

/** @type {Column} */
const KEY = { title: "Key", kind: "wide", cell: clientKey };

/** @type {Column[]} */
const LOCKS = [
  { title: "Transaction", kind: "tight", cell: ({ transaction }) => transaction },
  { title: "Client", kind: "client", cell: (row) => client(row.client) },
  { title: "Age", kind: "number", cell: ({ ageMillis }) => duration(ageMillis) },
  KEY,
  {
    title: "Blocking for",
    kind: "number",
    cell: ({ blockingMillis }) => (blockingMillis ? duration(blockingMillis) : UNKNOWN),
  },
  { title: "Waiters", kind: "number", cell: ({ waiters }) => count(waiters) },
  { title: "Waiting clients", kind: "client", cell: ({ waitingClients }) => texts(waitingClients) },
];

/** @type {Column[]} */
const CONTENDED = [
  KEY,
  { title: "Clients", kind: "client", cell: ({ clients }) => texts(clients) },
  { title: "Last", kind: "tight", cell: ({ time }) => moment(time) },
  { title: "Requests", kind: "number", cell: (row) => count(row.count) },
];

/** @type {Column[]} */
const DEADLOCKS = [
  { title: "Time", kind: "tight", cell: ({ time }) => moment(time) },
  KEY,
  { title: "Failed transaction", kind: "tight", cell: ({ transaction }) => transaction },
  { title: "Its client", kind: "client", cell: (row) => client(row.client) },
  { title: "Lock holder", kind: "tight", cell: ({ holder }) => holder },
  { title: "Holder's client", kind: "client", cell: ({ holderClient }) => client(holderClient) },
];

/** @type {Column[]} */
const LOAD = [
  {
    title: "Client",
    kind: "wide",
    cell: (row) => (row.client ? text(row.client) : muted("all others")),
  },
  { title: "Requests", kind: "number", cell: ({ requests }) => rate(requests) },
  { title: "Traffic", kind: "number", cell: ({ bytes }) => byteRate(bytes) },
  { title: "Scanned keys", kind: "number", cell: ({ scannedKeys }) => rate(scannedKeys) },
  { title: "Rejections", kind: "number", cell: ({ rejections }) => rate(rejections) },
];

/** A refresh must not put another transaction or client into a row that is being copied. */
const identifiedBy = (id) => ({ attributes: (row) => ({ "data-key": id(row) }) });

const abortRow = ({ transaction, blockingMillis }) =>
  blockingMillis > 0 &&
  h(
    "tr",
    { class: "remedy", "data-key": `abort ${transaction}` },
    h(
      "td",
      { colspan: LOCKS.length },
      muted("To roll it back, which cannot be undone: "),
      h("code", {}, `cairn ctl abort ${transaction}`),
    ),
  );

const LOCK_ROWS = { ...identifiedBy((row) => row.transaction), after: abortRow };
const LOAD_ROWS = identifiedBy((row) => row.client);
const CONTENDED_ROWS = identifiedBy((row) => row.key.hex);
const DEADLOCK_ROWS = identifiedBy((row) => `${row.time} ${row.transaction}`);

/** @type {() => import("../main.js").Page} */
export function clientsPage() {
  const body = h("div", { class: "stack" });
  return {
    summary: "Who holds the locks and causes the load. cairn ctl abort and block stop them.",
    body,
    load: () => get("clients"),
    render({ locks, contended, deadlocks, load, blocked, unreported }) {
      const missing = `The clients and locks of ${plural(unreported.length, "store")} are unknown.`;
      patch(
        body,
        unreported.length > 0 && notice("warning", missing),
        blocked.length > 0 && notice("info", "Blocked clients: ", texts(blocked)),
        tableCard("Oldest locks", "Those that block others come first", LOCKS, locks, LOCK_ROWS),
        tableCard("Load by client", "Over the last 10 seconds", LOAD, load, LOAD_ROWS),
        tableCard("Contended keys", "Counts halve every 10 minutes", CONTENDED, contended, CONTENDED_ROWS),
        tableCard("Latest deadlocks", "The waiting request failed", DEADLOCKS, deadlocks, DEADLOCK_ROWS),
      );
    },
  };
}
