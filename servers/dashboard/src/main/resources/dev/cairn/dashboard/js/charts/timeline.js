// Events as markers on a time axis, one lane for each subject.

import { h, patch } from "../dom.js";
import { moment } from "../format.js";
import { icon, iconLine, muted, text } from "../widgets.js";
import { position } from "./time-axis.js";

/** @typedef {import("../widgets.js").Tone} Tone */
/** @typedef {{time: number, kind: string, severity: Tone, store: ?string, text: string}} ClusterEvent */

// A lane with a tone shows a bar from each event of its first kind to the next of its second.
const LANES = [
  { name: "Stores", kinds: ["store-failed", "store-recovered", "store-state"], tone: "critical" },
  { name: "Evictions", kinds: ["eviction-started", "eviction-ended"], tone: "warning" },
  { name: "Leaders", kinds: ["leaders-moved"] },
  { name: "PD", kinds: ["pd-leader"] },
];

/** @type {(event: ClusterEvent) => Tone} */
export function eventTone(event) {
  return event.kind === "store-recovered" || event.kind === "eviction-ended"
    ? "ok"
    : event.severity;
}

/** @type {(event: ClusterEvent) => string} */
export const eventKey = (event) => `${event.time} ${event.kind} ${event.store}`;

/** The markers are one tab stop; the arrow keys move between them in time order. */
export class Timeline {
  /** @type {HTMLElement} */
  element = h("div", { class: "timeline", role: "group", "aria-label": "Timeline of events" });
  /** @type {HTMLElement} describes the selected event */
  readout = h("div", { class: "readout" });
  #events = [];
  #window;
  /** @type {string | null | undefined} */
  #selectedKey = null;

  constructor() {
    for (const type of ["focusin", "pointerover"]) {
      this.element.addEventListener(type, ({ target }) => {
        /** @type {?HTMLElement} */
        const marker = /** @type {Element} */ (target).closest(".marker");
        if (!marker) return;
        this.#selectedKey = marker.dataset.key;
        this.#render();
      });
    }
    this.element.addEventListener("keydown", (event) => this.#onKey(event));
  }

  /**
   * @param {ClusterEvent[]} events newest first
   * @param {import("./time-axis.js").TimeWindow} window
   */
  show(events, window) {
    this.#events = events.toReversed();
    this.#window = window;
    this.#render();
  }

  #render() {
    const selected = this.#events.find((event) => eventKey(event) === this.#selectedKey);
    patch(
      this.element,
      LANES.map((lane) => this.#lane(lane, selected ?? this.#events.at(-1))),
    );
    const hint =
      this.#events.length > 0
        ? "Point at a marker, or focus one and use the arrow keys, to read its event."
        : "No events in this range.";
    patch(
      this.readout,
      selected
        ? iconLine(eventTone(selected), muted(moment(selected.time)), " ", text(selected.text))
        : muted(hint),
    );
  }

  /** @param {(typeof LANES)[number]} lane */
  #lane({ name, kinds, tone }, tabStop) {
    const events = this.#events.filter((event) => kinds.includes(event.kind));
    const bars = (tone ? periods(events, kinds) : []).map(({ from, to }) => {
      const style = { left: this.#offset(from), right: `calc(100% - ${this.#offset(to)})` };
      return h("span", { class: "period", "data-tone": tone, style });
    });
    const markers = events.map((event) => this.#marker(event, event === tabStop));
    return h("div", { class: "lane" }, h("span", { class: "lane-name" }, name), bars, markers);
  }

  #marker(event, isTabStop) {
    const attributes = {
      type: "button",
      class: "marker",
      tabindex: isTabStop ? 0 : -1,
      "data-key": eventKey(event),
      "data-event-kind": event.kind,
      style: { left: this.#offset(event.time) },
    };
    const label = h("span", { class: "unseen" }, `${moment(event.time)} ${event.text}`);
    return h("button", attributes, icon(eventTone(event)), label);
  }

  #offset(time) {
    return `${(position(this.#window, time) * 100).toFixed(3)}%`;
  }

  #onKey(event) {
    const keys = [...new Set(this.#events.map(eventKey))];
    const index = keys.indexOf(event.target.dataset.key);
    const next = { ArrowLeft: index - 1, ArrowRight: index + 1, Home: 0, End: keys.length - 1 }[
      event.key
    ];
    if (next === undefined || event.altKey || event.metaKey) return;
    event.preventDefault();
    /** @type {NodeListOf<HTMLElement>} */
    const markers = this.element.querySelectorAll(".marker");
    [...markers].find((marker) => marker.dataset.key === keys[next])?.focus();
  }
}

/**
 * Only periods whose end is known get a bar: an event may be missing after a PD failover.
 * @param {ClusterEvent[]} events
 * @param {string[]} kinds
 */
function periods(events, [startKind, endKind]) {
  const started = new Map();
  const result = [];
  for (const { kind, store, time } of events) {
    if (kind === startKind && !started.has(store)) started.set(store, time);
    if (kind === endKind && started.has(store)) {
      result.push({ from: started.get(store), to: time });
      started.delete(store);
    }
  }
  return result;
}
