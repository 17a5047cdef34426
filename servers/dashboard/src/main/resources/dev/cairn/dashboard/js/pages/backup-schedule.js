// The cards of the backup schedule: a short one for the Overview, and the full one.

import { h } from "../dom.js";
import { bytes, capitalize, dateTime, duration } from "../format.js";
import { link } from "../route.js";
import { badge, card, empty, facts, iconLine, muted, notice, storeLink, text } from "../widgets.js";

const TONES = { ok: "ok", pending: "info", overdue: "warning", failing: "critical" };

const stateBadge = ({ state }) =>
  badge(TONES[state] ?? "neutral", state === "ok" ? "OK" : capitalize(state));

const span = ({ from, to }) => `${dateTime(from)} to ${dateTime(to)}`;
const gapLine = (gap) => iconLine("warning", span(gap));

const age = (backup) => (backup ? `${duration(backup.ageMillis)} old` : "None");

/** @type {(schedule: object) => HTMLElement} */
export function lastBackupCard(schedule) {
  const title = "Last verified backup";
  const exists = schedule.state !== "none";
  const summary = exists ? age(schedule.lastBackup) : "None scheduled";
  return card(title, [
    h("a", { href: link("backup") }, summary),
    exists && [" ", stateBadge(schedule)],
  ]);
}

/** @type {(schedule: object) => HTMLElement} */
export function scheduleCard(schedule) {
  const title = "Backup schedule";
  if (schedule.state === "none") {
    const hint = ["Set one with ", h("code", {}, "cairn backup schedule set"), "."];
    return card(title, null, empty("No backup schedule", hint));
  }
  const { lastBackup, recoverable, lastFailure, running, nextRun } = schedule;
  const summary = facts([
    [
      "Last verified backup",
      [
        h("b", {}, age(lastBackup)),
        lastBackup && muted(` · ${dateTime(lastBackup.time)} · ${bytes(lastBackup.bytes)}`),
      ],
    ],
    ["Recoverable window", recoverable && span(recoverable)],
    ["Gaps in raw data", recoverable?.rawGaps?.length > 0 && recoverable.rawGaps.map(gapLine)],
    ["Running", running && [text(capitalize(running.phase)), " on ", storeLink(running.store)]],
    ["Next run", nextRun && dateTime(nextRun)],
    ["Interval", text(schedule.interval)],
    ["Retention", text(schedule.retention)],
    ["Storage", h("bdi", { class: "mono" }, schedule.storage)],
    ["Last failure", lastFailure && [`${dateTime(lastFailure.time)}: `, text(lastFailure.message)]],
  ]);
  const problems = schedule.problems.map((each) => notice("critical", text(capitalize(each))));
  return card(title, stateBadge(schedule), h("div", { class: "card-body" }, summary, problems));
}
