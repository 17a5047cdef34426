// Tracks whether polled data is still current.

/** Covers the cases in which no request fails: a hidden tab or a suspended computer. */
const AGE_MILLIS_MAX = 8000;

/** The time of the last answer to a repeated request, and the error since then, if any. */
export class Freshness {
  /** @type {?number} by the browser's clock */
  updatedAt = null;
  /** @type {?Error} */
  error = null;

  succeeded() {
    this.updatedAt = Date.now();
    this.error = null;
  }

  /** @param {Error} error */
  failed(error) {
    this.error = error;
  }

  /** @returns {boolean} */
  get stale() {
    return (
      this.error !== null ||
      (this.updatedAt !== null && Date.now() - this.updatedAt > AGE_MILLIS_MAX)
    );
  }
}
