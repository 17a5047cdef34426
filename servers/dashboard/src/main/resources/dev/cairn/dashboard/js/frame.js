// Renders what surrounds every page: the verdict, its freshness, the alert and the footer.

import { currentOrigin } from "./api.js";
import { byId, h, patch } from "./dom.js";
import { moment } from "./format.js";
import { VERDICTS } from "./verdict.js";
import { badge, notice, text } from "./widgets.js";

/** @typedef {import("./freshness.js").Freshness} Freshness */

/**
 * @param {?object} overview the last answer of the overview API
 * @param {Freshness} cluster the freshness of `overview`
 * @param {Freshness} page the freshness of the current page's data
 */
export function renderFrame(overview, cluster, page) {
  const verdict = overview && !cluster.stale ? overview.verdict : "unknown";
  byId("verdict").dataset.verdict = verdict;
  patch(byId("verdict"), badge(VERDICTS[verdict].tone, VERDICTS[verdict].label));

  const stale = cluster.stale || page.stale;
  byId("content").dataset.stale = String(stale);
  byId("freshness").dataset.stale = String(stale);
  patch(byId("freshness"), freshnessText(page.stale && page.updatedAt ? page : cluster, stale));
  patch(byId("alert"), alertNotice(cluster, page));
  if (overview) patch(byId("about"), about(overview.meta));
}

function freshnessText({ updatedAt }, stale) {
  if (updatedAt === null) return stale ? "No answer from PD" : "Connecting…";
  return `${stale ? "Stale since" : "Updated"} ${moment(updatedAt)}`;
}

function alertNotice(cluster, page) {
  const error = cluster.error ?? page.error;
  if (!error) return null;
  const headline = cluster.error ? "No current data from PD." : "This page could not be updated.";
  const shown = page.updatedAt !== null && `The data below is from ${moment(page.updatedAt)}. `;
  // The cause changes with each member that is tried; a screen reader announces only the headline.
  const cause = h(
    "span",
    { class: "muted", "aria-live": "off" },
    "Retrying. Last error: ",
    text(error.message),
  );
  return notice("warning", h("strong", {}, headline), " ", shown, cause);
}

function about(meta) {
  return [
    ["Compatible with TiKV ", text(meta.version)],
    ["Cluster ", text(meta.clusterId)],
    ["PD leader ", text(meta.leader)],
    ["Reading from ", text(currentOrigin())],
    [`Times in ${Intl.DateTimeFormat().resolvedOptions().timeZone}`],
    meta.redacted && ["Keys are redacted"],
  ].map((parts) => parts && h("span", {}, parts));
}
