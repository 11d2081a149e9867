// Elements: made from data, so that no text of a run or a link is ever read as markup.

const SVG_TAGS = new Set(['svg', 'g', 'path', 'circle', 'rect', 'text']);

/**
 * Makes an element. Attributes that are false or undefined are left out.
 * @param {string} tag
 * @param {Object<string, string|number|boolean|undefined>} [attributes]
 * @param {...(Node|string)} children
 */
export function make(tag, attributes = {}, ...children) {
  const element = SVG_TAGS.has(tag)
    ? document.createElementNS('http://www.w3.org/2000/svg', tag)
    : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== false && value !== undefined) element.setAttribute(name, value === true ? '' : String(value));
  }
  element.append(...children);
  return element;
}

/**
 * Replaces the children of an element if they differ. The child with the same data-key keeps the focus.
 * @param {Element} element
 * @param {...(Node|string)} children
 */
export function refill(element, ...children) {
  const next = /** @type {Element} */ (element.cloneNode(false));
  next.append(...children);
  if (next.isEqualNode(element)) return;
  const focus = element.contains(document.activeElement) && document.activeElement?.getAttribute('data-key');
  element.replaceChildren(...next.childNodes);
  if (focus) keyed(focus, element)?.focus({ preventScroll: true });
}

/**
 * Returns the element with the given data-key.
 * @param {string} key
 * @param {ParentNode} [parent]
 * @returns {?HTMLElement}
 */
export function keyed(key, parent = document) {
  return parent.querySelector(`[data-key="${CSS.escape(key)}"]`);
}

/** Returns the element of the page with the given id. @param {string} id */
export const part = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** Matches if the reader prefers a page without motion. */
export const calm = matchMedia('(prefers-reduced-motion: reduce)');
