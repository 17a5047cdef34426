// Events: a timeline above the throughput chart, the recovery table and the list of events.

import { get } from "../api.js";
import { LineChart } from "../charts/line-chart.js";
import { THROUGHPUT } from "../charts/specs.js";
import { timeWindow } from "../charts/time-axis.js";
import { Timeline, eventKey, eventTone } from "../charts/timeline.js";
import { rangeChoice } from "../controls.js";
import { h, patch } from "../dom.js";
import { UNKNOWN, capitalize, count, moment, plural } from "../format.js";
import { table } from "../table.js";
import { badge, card, empty, iconLine, muted, regionLink, storeLink, text } from "../widgets.js";

const SECONDS_NOTE =
  "Seconds run from the store's last heartbeat, or the start of the eviction, to the new " +
  "leader's report. They can be up to 3 s too high.";
const RECOVERY_TONES = { recovered: "ok", waiting: "warning", "no quorum": "critical" };

/** @type {(signal: AbortSignal) => import("../main.js").Page} */
export function eventsPage(signal) {
  const range = rangeChoice();
  const timeline = new Timeline();
  const chart = new LineChart({ ...THROUGHPUT, height: 200 }, signal);
  const top = card(
    "Timeline and throughput",
    "Requests per second, all stores",
    timeline.element,
    chart.element,
    timeline.readout,
  );
  const tables = h("div", { class: "event-tables limited" });
  return {
    summary: "Store failures, evictions and leader moves, and their effect on throughput.",
    controls: [range.element],
    body: h("div", { class: "stack" }, top, tables),
    showParams: range.show,
    load: (params) =>
      Promise.all(["events", "series"].map((view) => get(view, { minutes: range.read(params) }))),
    render([history, series], params) {
      const { events } = history;
      const window = timeWindow(
        series,
        Number(range.read(params)),
        events.map(({ time }) => time),
      );
      const marks = events
        .map((event) => ({ time: event.time, color: eventTone(event) }))
        .filter(({ time, color }) => color !== "info" && time >= window.from);
      timeline.show(events, window);
      chart.show(series, window, marks);
      patch(tables, recoveriesCard(history), eventsCard(events));
    },
  };
}

function recoveriesCard({ recoveries, recoveriesOmitted }) {
  if (recoveries.length === 0) {
    const hint =
      "When a store fails or is evicted, each Region that loses its leader appears here with the time until it had a new leader.";
    return card("Recoveries", null, empty("No recoveries in this range", hint));
  }
  const tally = [...Map.groupBy(recoveries, ({ state }) => state)].map(
    ([state, rows]) => `${count(rows.length)} ${state}`,
  );
  if (recoveriesOmitted > 0) tally.push(`${count(recoveriesOmitted)} more not shown`);
  const rows = table({
    label: "Recoveries",
    id: "recoveries",
    items: recoveries,
    attributes: ({ time, region, state }) => ({
      "data-key": `${time} ${region}`,
      "data-state": state,
    }),
    columns: [
      { title: "Time", kind: "tight", cell: ({ time }) => muted(moment(time)) },
      { title: "Region", cell: ({ region }) => regionLink(region) },
      { title: "From", cell: ({ from }) => storeLink(from) },
      { title: "To", cell: ({ to }) => (to === null ? UNKNOWN : storeLink(to)) },
      { title: "Cause", kind: "tight", cell: ({ cause }) => capitalize(cause) },
      {
        title: "State",
        cell: ({ state }) => badge(RECOVERY_TONES[state] ?? "neutral", capitalize(state)),
      },
      { title: "Seconds", kind: "number", cell: ({ seconds }) => seconds?.toFixed(1) ?? UNKNOWN },
    ],
  });
  return card("Recoveries", tally.join(" · "), rows, h("p", { class: "card-note" }, SECONDS_NOTE));
}

function eventsCard(events) {
  if (events.length === 0) {
    return card(
      "Event log",
      null,
      empty("No events in this range", "Choose a longer range to look further back."),
    );
  }
  const rows = table({
    label: "Event log",
    items: events,
    attributes: (event) => ({ "data-key": eventKey(event), "data-event-kind": event.kind }),
    columns: [
      { title: "Time", kind: "tight", cell: ({ time }) => muted(moment(time)) },
      { title: "Event", cell: (event) => iconLine(eventTone(event), text(event.text)) },
    ],
  });
  return card("Event log", `${plural(events.length, "event")}, newest first`, rows);
}
