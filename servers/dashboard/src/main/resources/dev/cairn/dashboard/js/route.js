// The state in the URL hash: `#/page?name=value`.

/** @typedef {Record<string, string | null | undefined>} Params */

/** @returns {{page: string, params: Params}} */
export function currentRoute() {
  const [, page, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  return { page, params: Object.fromEntries(new URLSearchParams(query)) };
}

/**
 * "?name=value&…" for the parameters that have a value, or "" if none has.
 * @param {Params} params
 * @returns {string}
 */
export function queryString(params) {
  const entries = Object.entries(params).flatMap(([name, value]) =>
    value == null || value === "" ? [] : [[name, value]],
  );
  return entries.length === 0 ? "" : `?${new URLSearchParams(entries)}`;
}

/**
 * The link to a page. It keeps the chosen time range.
 * @param {string} page
 * @param {Params} [params]
 * @returns {string}
 */
export function link(page, params = {}) {
  return `#/${page}${queryString({ minutes: currentRoute().params.minutes, ...params })}`;
}

/**
 * The link to the current page with some parameters changed; null removes one.
 * @param {Params} changes
 * @returns {string}
 */
export function linkWith(changes) {
  const { page, params } = currentRoute();
  return link(page, { ...params, ...changes });
}

/**
 * Changes parameters of the current page.
 * @param {Params} changes
 */
export function setParams(changes) {
  location.hash = linkWith(changes);
}
