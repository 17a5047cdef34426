// Backup and GC: the schedule, log backup tasks, running full backups, and the GC safe points.

import { get } from "../api.js";
import { h, patch } from "../dom.js";
import { capitalize, dateTime, duration } from "../format.js";
import { table } from "../table.js";
import { badge, card, empty, facts, iconLine, muted, notice, storeLink, text } from "../widgets.js";
import { scheduleCard } from "./backup-schedule.js";

const TASK_TONES = {
  running: "ok",
  paused: "warning",
  stalled: "warning",
  failing: "critical",
  failed: "critical",
};

/** @type {() => import("../main.js").Page} */
export function backupPage() {
  const body = h("div", { class: "pair" });
  return {
    summary: "What can be restored, and how far garbage collection has advanced.",
    body,
    load: () => get("backup"),
    render({ schedule, logTasks, fullBackups, gc, meta }) {
      const tasks = logTasks.length > 0 ? logTasks.map(taskCard) : noTaskCard();
      patch(
        body,
        h("div", { class: "stack" }, scheduleCard(schedule), tasks, fullBackupsCard(fullBackups)),
        h(
          "div",
          { class: "stack" },
          gc.map((scope) => gcCard(scope, meta.time)),
        ),
      );
    },
  };
}

function command(line) {
  return h("code", {}, line);
}

function noTaskCard() {
  const hint = [
    "Start one with ",
    command("cairn log start"),
    " to be able to restore to a point in time.",
  ];
  return card("Log backup", null, empty("No log backup task", hint));
}

function taskCard(task) {
  const { window } = task;
  const summary = facts([
    [
      "Checkpoint lag",
      [h("b", {}, duration(task.lagMillis)), " ", task.lagging && badge("warning", "Lagging")],
    ],
    ["Checkpoint", dateTime(task.checkpointTime)],
    ["Changes saved", window ? loggedTime(window) : "None yet"],
    ["Started", dateTime(task.startTime)],
    ["Storage", h("bdi", { class: "mono" }, task.storage)],
  ]);
  const stores = table({
    label: "Checkpoints by store",
    items: task.stores,
    attributes: ({ id }) => ({ "data-key": id }),
    columns: [
      { title: "Store", kind: "tight", cell: ({ id }) => storeLink(id) },
      {
        title: "Checkpoint",
        kind: "tight",
        cell: ({ checkpointTime }) => dateTime(checkpointTime),
      },
      { title: "Lag", kind: "number", cell: ({ lagMillis }) => duration(lagMillis) },
      {
        title: "Error",
        kind: "wide",
        cell: ({ error }) => (error ? iconLine("critical", text(error)) : muted("None")),
      },
    ],
  });
  return card(
    ["Log backup ", muted(text(task.name))],
    badge(
      task.error ? "critical" : (TASK_TONES[task.state.toLowerCase()] ?? "neutral"),
      capitalize(task.state),
    ),
    h("div", { class: "card-body" }, summary, task.error && notice("critical", text(task.error))),
    task.stores.length > 0 && h("div", { class: "limited" }, stores),
  );
}

function loggedTime({ from, to, note }) {
  return [
    `${dateTime(from)} to ${dateTime(to)} (${duration(to - from)})`,
    note && h("p", { class: "muted" }, text(note)),
  ];
}

function fullBackupsCard(backups) {
  if (backups.length === 0) {
    const hint = [
      command("cairn backup list"),
      " shows the finished backups in a storage location.",
    ];
    return card("Full backups", null, empty("No full backup is running", hint));
  }
  /** @type {import("../table.js").Column<any>[]} */
  const columns = [
    { title: "Name", kind: "wide", cell: ({ name }) => text(name) },
    { title: "Snapshot time", kind: "tight", cell: ({ backupTime }) => dateTime(backupTime) },
    { title: "Holds GC until", kind: "tight", cell: ({ expiresAt }) => dateTime(expiresAt) },
  ];
  return card(
    "Full backups",
    "Running, or failed and resumable",
    table({ label: "Running full backups", columns, items: backups }),
  );
}

function gcCard(gc, now) {
  const point = (time) =>
    time ? [dateTime(time), muted(` · ${duration(now - time)} ago`)] : "Not set yet";
  const summary = facts([
    ["Safe point", point(gc.safePointTime)],
    ["Transaction safe point", point(gc.txnSafePointTime)],
    ["Held back by", gc.heldBy ? h("b", {}, text(gc.heldBy)) : "Nothing"],
    ["Advanced by", gc.owner === "pd" ? "PD" : text(capitalize(gc.owner))],
    ["Life time", lifeTime(gc.lifeTimeMillis)],
  ]);
  const name = (barrier) => [
    text(barrier.name),
    barrier.name === gc.heldBy && [" ", badge("info", "Holds GC")],
  ];
  const barriers = table({
    label: "GC barriers",
    items: gc.barriers,
    columns: [
      { title: "Barrier", kind: "wide", cell: name },
      { title: "Keeps versions from", kind: "tight", cell: ({ time }) => dateTime(time) },
      {
        title: "Expires",
        kind: "tight",
        cell: ({ expiresAt }) => (expiresAt ? `in ${duration(expiresAt - now)}` : "Never"),
      },
    ],
  });
  return card(
    ["Garbage collection ", muted(text(gc.scope))],
    gc.stalled && badge("warning", "Stalled"),
    h("div", { class: "card-body" }, summary),
    gc.barriers.length > 0 && barriers,
  );
}

function lifeTime(millis) {
  if (millis === null) return "Chosen by the client that runs GC";
  return millis === 0 ? "GC is disabled" : duration(millis);
}
