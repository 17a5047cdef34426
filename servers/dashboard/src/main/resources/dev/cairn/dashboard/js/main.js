// Entry point: opens the page that the URL names and keeps it and the header up to date.

import { get } from "./api.js";
import { byId, h, patch } from "./dom.js";
import { renderFrame } from "./frame.js";
import { Freshness } from "./freshness.js";
import { backupPage } from "./pages/backup.js";
import { clientsPage } from "./pages/clients.js";
import { eventsPage } from "./pages/events.js";
import { feedsPage } from "./pages/feeds.js";
import { jobsPage } from "./pages/jobs.js";
import { keysPage } from "./pages/keys.js";
import { overviewPage } from "./pages/overview.js";
import { regionsPage } from "./pages/regions.js";
import { requestsPage } from "./pages/requests.js";
import { storesPage } from "./pages/stores.js";
import { topologyPage } from "./pages/topology.js";
import { poll } from "./poller.js";
import { currentRoute, link } from "./route.js";

/** @typedef {import("./route.js").Params} Params */

/**
 * An open page. Its factory takes a signal that is aborted when the user leaves the page.
 * @typedef {object} Page
 * @property {string} summary one line under the title
 * @property {HTMLElement[]} [controls] shown beside the title
 * @property {HTMLElement} [form] shown above the body, and not dimmed when data is stale
 * @property {HTMLElement} body hidden until the first `render`
 * @property {(params: Params) => void} [showParams] updates the controls from the URL
 * @property {(params: Params) => Promise<any>} load
 * @property {(data: any, params: Params) => void} render
 * @property {(overview: object, stale: boolean) => void} [showOverview] receives the header's data
 */

const PAGES = new Map([
  ["overview", { title: "Overview", create: overviewPage }],
  ["topology", { title: "Topology", create: topologyPage }],
  ["stores", { title: "Stores", create: storesPage }],
  ["requests", { title: "Requests", create: requestsPage }],
  ["clients", { title: "Clients", create: clientsPage }],
  ["regions", { title: "Regions", create: regionsPage }],
  ["keys", { title: "Key visualizer", create: keysPage }],
  ["events", { title: "Events", create: eventsPage }],
  ["jobs", { title: "Jobs", create: jobsPage }],
  ["backup", { title: "Backup and GC", create: backupPage }],
  ["feeds", { title: "Change feeds", create: feedsPage }],
]);

const main = byId("content");
const clusterFreshness = new Freshness();
let overview = null;
let open = null;

/**
 * @param {string} name
 * @param {{title: string, create: (signal: AbortSignal) => Page}} entry
 */
function openPage(name, { title, create }) {
  const left = new AbortController();
  const page = create(left.signal);
  const loading = h("p", { class: "empty muted" }, "Loading…");
  const heading = h("div", {}, h("h1", {}, title), h("p", {}, page.summary));
  const head = h(
    "div",
    { class: "page-head" },
    heading,
    h("div", { class: "controls" }, page.controls),
  );
  page.body.classList.add("data");
  page.body.hidden = true;
  main.replaceChildren(...[head, page.form, loading, page.body].filter((part) => part != null));
  main.dataset.page = name;
  document.title = `${title} · Cairn`;
  return { name, page, left, loading, freshness: new Freshness() };
}

function navigate() {
  const { page: name, params } = currentRoute();
  const entry = PAGES.get(name);
  if (!entry) {
    location.replace(link("overview"));
    return;
  }
  open?.stopPolling();
  if (open?.name !== name) {
    const previous = open;
    previous?.left.abort();
    open = openPage(name, entry);
    if (previous) main.focus({ preventScroll: true });
    scrollTo(0, 0);
  }
  open.rendered = false;
  open.page.showParams?.(params);
  open.stopPolling = poll(
    () => open.page.load(params),
    (data) => showData(data, params),
    showPageError,
  );
  renderNavigation(name);
  renderStatus();
}

function showData(data, params) {
  open.loading.remove();
  open.page.body.hidden = false;
  open.page.render(data, params);
  open.rendered = true;
  open.freshness.succeeded();
  renderStatus();
}

function showPageError(error) {
  open.freshness.failed(error);
  renderStatus();
}

function renderNavigation(current) {
  const links = [...PAGES].map(([name, { title }]) =>
    h("a", { href: link(name), "aria-current": name === current ? "page" : null }, title),
  );
  patch(byId("pages"), links);
}

function renderStatus() {
  if (!open) return;
  renderFrame(overview, clusterFreshness, open.freshness);
  if (overview) open.page.showOverview?.(overview, clusterFreshness.stale);
  main.dataset.loaded = open.rendered && overview !== null;
}

byId("skip").addEventListener("click", (event) => {
  event.preventDefault(); // The hash holds the route.
  main.focus();
});
addEventListener("hashchange", navigate);
document.addEventListener("visibilitychange", renderStatus);
setInterval(renderStatus, 1000);
navigate();
poll(
  () => get("overview"),
  (answer) => {
    overview = answer;
    clusterFreshness.succeeded();
    renderStatus();
  },
  (error) => {
    clusterFreshness.failed(error);
    renderStatus();
  },
);
