// The names of the stores, which every answer of the API brings along.

/** @type {Map<string, string>} */
let names = new Map();

/** @type {(byId?: Record<string, string>) => void} */
export function rememberStoreNames(byId = {}) {
  names = new Map(Object.entries(byId));
}

/**
 * Such as "4 (s1)", or "4" for a store without a name.
 * @type {(id: string) => string}
 */
export const storeTitle = (id) => (names.has(id) ? `${id}\u00a0(${names.get(id)})` : id);
