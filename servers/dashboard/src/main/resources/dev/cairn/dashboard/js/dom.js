// Builds and updates elements. Strings only ever become text nodes or attribute values.

/** @typedef {Node | string | number | false | null | undefined | Children} Child */
/** @typedef {{[index: number]: Child, length: number}} Children an array, nested at will */

/**
 * An element of index.html.
 * @param {string} id
 * @returns {HTMLElement}
 */
export function byId(id) {
  const element = document.getElementById(id);
  if (!element) throw new Error(`index.html has no element with the id "${id}"`);
  return element;
}

/**
 * Creates an element. Null and undefined attributes are left out; `style` is a map of properties.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, unknown>} [attributes]
 * @param {...Child} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function h(tag, attributes = {}, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

/**
 * Creates an SVG element.
 * @param {string} tag
 * @param {Record<string, unknown>} attributes
 * @param {...Child} children
 * @returns {SVGElement}
 */
export function svg(tag, attributes, ...children) {
  return fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

/**
 * Makes the children of `parent` equal to `children` while reusing the existing nodes, so that
 * focus, selection, scroll positions and opened details survive a refresh. Siblings are matched by
 * `data-key`, otherwise by tag and order. Listeners are not copied: add them to `parent`.
 * @param {Element} parent
 * @param {...Child} children
 */
export function patch(parent, ...children) {
  const focused = /** @type {?HTMLElement} */ (document.activeElement);
  patchChildren(parent, toNodes(children));
  // Moving an element takes the focus from it.
  if (focused !== document.activeElement && focused?.isConnected) {
    focused.focus({ preventScroll: true });
  }
}

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    // The content security policy forbids style attributes but allows the CSS object model.
    if (name === "style") Object.assign(element.style, value);
    else if (value != null) element.setAttribute(name, String(value));
  }
  element.append(...toNodes(children));
  return element;
}

function toNodes(children) {
  return children
    .flat(Infinity)
    .filter((child) => child != null && child !== false && child !== "")
    .map((child) => (child instanceof Node ? child : document.createTextNode(String(child))));
}

function identity(node) {
  return `${node.nodeName} ${node.dataset?.key ?? ""}`;
}

function patchChildren(parent, wanted) {
  const unused = Map.groupBy(parent.childNodes, identity);
  const nodes = wanted.map((node) => {
    const existing = unused.get(identity(node))?.shift();
    if (existing) patchNode(existing, node);
    return existing ?? node;
  });
  for (const leftovers of unused.values()) leftovers.forEach((node) => node.remove());
  let next = parent.firstChild;
  for (const node of nodes) {
    // Moving an element ends a selection in it, so its siblings move instead.
    const stays = node === next || (node.parentNode === parent && isSelected(node));
    if (stays) next = node.nextSibling;
    else parent.insertBefore(node, next);
  }
}

function isSelected(node) {
  const selection = getSelection();
  return selection !== null && !selection.isCollapsed && node.contains(selection.anchorNode);
}

function patchNode(existing, wanted) {
  if (existing.isEqualNode(wanted)) return;
  if (existing.nodeType === Node.TEXT_NODE) {
    existing.data = wanted.data;
    return;
  }
  for (const name of new Set([...existing.getAttributeNames(), ...wanted.getAttributeNames()])) {
    const value = wanted.getAttribute(name);
    // Once a details element is shown, only the user opens and closes it.
    if (name === "open" || value === existing.getAttribute(name)) continue;
    if (name === "style") existing.style.cssText = wanted.style.cssText;
    else if (value === null) existing.removeAttribute(name);
    else existing.setAttribute(name, value);
  }
  patchChildren(existing, [...wanted.childNodes]);
}
