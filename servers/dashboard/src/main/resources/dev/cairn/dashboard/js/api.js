// Reads PD's dashboard API, and moves to another PD member when the current one does not answer.

import { queryString } from "./route.js";
import { rememberStoreNames } from "./store-names.js";

const TIMEOUT_MILLIS_MIN = 4000;
const TIMEOUT_MILLIS_MAX = 32000;
const UNAVAILABLE_STATUSES = [502, 503, 504];

let origins = [location.origin];
let current = location.origin;
let clusterId = null;

/** By view. Doubles after a timeout, and follows the response times back down. */
const timeouts = new Map();

/** A request that cannot succeed as it stands, such as a search for a malformed key. */
export class InvalidRequest extends Error {}

/** @returns {string} the origin of the PD member that is being asked */
export function currentOrigin() {
  return current;
}

/**
 * Fetches one view. After a member has failed, the next call goes to the next member.
 * @param {string} view such as "overview"
 * @param {import("./route.js").Params} [params]
 * @returns {Promise<any>} the parsed JSON
 */
export async function get(view, params = {}) {
  const origin = current;
  const { status, text } = await request(origin, view, params);
  if (status === 400 || status === 404) throw new InvalidRequest(errorMessage(text));
  if (status !== 200) {
    const problem = `answered ${status}: ${errorMessage(text)}`;
    throw UNAVAILABLE_STATUSES.includes(status)
      ? failOver(origin, problem)
      : new Error(`${origin} ${problem}`);
  }
  const body = JSON.parse(text);
  if (origin !== location.origin && body.meta.clusterId !== clusterId) {
    throw failOver(origin, "belongs to another cluster");
  }
  remember(body.meta);
  return body;
}

async function request(origin, view, params) {
  const timeout = timeouts.get(view) ?? TIMEOUT_MILLIS_MIN;
  const start = performance.now();
  try {
    const signal = AbortSignal.timeout(timeout);
    const response = await fetch(`${origin}/dashboard/api/${view}${queryString(params)}`, {
      credentials: "include",
      cache: "no-store",
      signal,
    });
    return { status: response.status, text: await response.text() };
  } catch (error) {
    const { name } = /** @type {Error} */ (error);
    const timedOut = name === "TimeoutError" || name === "AbortError";
    throw failOver(
      origin,
      timedOut ? `did not answer within ${timeout / 1000} s` : "cannot be reached",
    );
  } finally {
    const twice = 2000 * Math.round((performance.now() - start) / 1000);
    timeouts.set(view, Math.min(TIMEOUT_MILLIS_MAX, Math.max(TIMEOUT_MILLIS_MIN, twice)));
  }
}

function failOver(origin, problem) {
  // Concurrent requests to one member fail together and must advance only once.
  if (current === origin) current = origins[(origins.indexOf(origin) + 1) % origins.length];
  return new Error(`${origin} ${problem}`);
}

function remember(meta) {
  clusterId = meta.clusterId;
  rememberStoreNames(meta.storeNames);
  const members = meta.members
    .filter(({ url }) => /^https?:/.test(url) && URL.canParse(url))
    .map(({ url }) => new URL(url).origin);
  origins = [...new Set([location.origin, ...members])];
}

function errorMessage(text) {
  try {
    return JSON.parse(text).error ?? text;
  } catch {
    return text.trim().slice(0, 300); // A follower without a leader answers in plain text.
  }
}
