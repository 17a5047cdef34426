// Light and dark: follows the system until the user chooses, then remembers the choice.

const STORAGE_KEY = "cairn-theme";
const systemDark = matchMedia("(prefers-color-scheme: dark)");
const button = /** @type {HTMLElement} */ (document.getElementById("theme"));
let chosen = readChoice();

/** Dispatches "change" after the theme has changed. */
export const themeEvents = new EventTarget();

/** @returns {boolean} */
export function isDark() {
  return chosen ? chosen === "dark" : systemDark.matches;
}

/**
 * The current value of a colour of theme.css, in a form that a canvas accepts.
 * @param {string} name such as "read"
 * @returns {string}
 */
export function color(name) {
  const probe = document.head.appendChild(document.createElement("span"));
  probe.style.color = `var(--${name})`;
  const value = getComputedStyle(probe).color;
  probe.remove();
  return value;
}

function readChoice() {
  try {
    return localStorage.getItem(STORAGE_KEY);
  } catch {
    return null; // The browser blocks storage.
  }
}

function apply() {
  document.documentElement.dataset.theme = isDark() ? "dark" : "light";
  button.textContent = isDark() ? "Light" : "Dark";
  button.setAttribute("aria-label", `Switch to the ${isDark() ? "light" : "dark"} theme`);
  themeEvents.dispatchEvent(new Event("change"));
}

button.addEventListener("click", () => {
  chosen = isDark() ? "light" : "dark";
  apply();
  try {
    localStorage.setItem(STORAGE_KEY, chosen);
  } catch {
    // The browser blocks storage: the choice lasts until the page is reloaded.
  }
});
systemDark.addEventListener("change", apply);
apply();
