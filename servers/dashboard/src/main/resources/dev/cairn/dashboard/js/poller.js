// Repeats a request while the tab is visible.

const REFRESH_MILLIS = 2500;
const RETRY_MILLIS = 1000;

/**
 * Calls `load` now and again after each outcome, until stopped. No outcome is delivered after that.
 * @template T
 * @param {() => Promise<T>} load
 * @param {(data: T) => void} onData
 * @param {(error: Error) => void} onError also receives what `onData` throws
 * @returns {() => void} stops polling
 */
export function poll(load, onData, onError) {
  const stop = new AbortController();
  const { signal } = stop;
  let timer;
  let loading = false;

  async function refresh() {
    clearTimeout(timer);
    if (loading || signal.aborted) return;
    loading = true;
    let delay = REFRESH_MILLIS;
    try {
      const data = await load();
      if (!signal.aborted) onData(data);
    } catch (error) {
      delay = RETRY_MILLIS;
      if (!signal.aborted) onError(/** @type {Error} */ (error));
    }
    loading = false;
    timer = setTimeout(refreshIfVisible, delay);
  }

  function refreshIfVisible() {
    if (!document.hidden) refresh();
  }

  document.addEventListener("visibilitychange", refreshIfVisible, { signal });
  refresh();
  return () => stop.abort();
}
