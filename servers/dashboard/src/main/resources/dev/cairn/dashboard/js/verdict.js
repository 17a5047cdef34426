// How each verdict on the cluster is shown.

/** @type {Record<string, {tone: import("./widgets.js").Tone, label: string, headline: string}>} */
export const VERDICTS = {
  healthy: { tone: "ok", label: "Healthy", headline: "The cluster is healthy" },
  fenced: { tone: "warning", label: "Fenced", headline: "The cluster refuses writes" },
  degraded: { tone: "warning", label: "Degraded", headline: "The cluster is degraded" },
  unavailable: {
    tone: "critical",
    label: "Unavailable",
    headline: "Some or all data is unavailable",
  },
  starting: {
    tone: "info",
    label: "Starting",
    headline: "PD has not heard from the whole cluster yet",
  },
  unknown: { tone: "neutral", label: "Unknown", headline: "The cluster's state is unknown" },
};
