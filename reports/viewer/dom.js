// Builds elements. Text always becomes a text node, so the contents of a run are never markup.

/** @typedef {Node | string | null | false | undefined} Child */

/**
 * @template {Element} T
 * @param {T} element
 * @param {Record<string, any>} attributes A function is a listener, such as `onclick`.
 * @param {Child[]} children
 */
function populate(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element.addEventListener(name.slice(2), value);
    else if (value !== false && value !== undefined) element.setAttribute(name, String(value));
  }
  for (const child of children) if (child) element.append(child);
  return element;
}

/**
 * @template {keyof HTMLElementTagNameMap} K
 * @param {K} tag
 * @param {Record<string, any>} attributes
 * @param {Child[]} children
 */
export function html(tag, attributes = {}, ...children) {
  return populate(document.createElement(tag), attributes, children);
}

/**
 * @param {string} tag
 * @param {Record<string, any>} attributes
 * @param {Child[]} children
 */
export function svg(tag, attributes = {}, ...children) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  return populate(element, attributes, children);
}

/** @param {string} id */
export function byId(id) {
  return /** @type {HTMLElement} */ (document.getElementById(id));
}

/**
 * Replaces the children of `parent`. If one of them had the keyboard focus, the control in the same
 * position gets it.
 * @param {HTMLElement} parent
 * @param {Child[]} children
 */
export function fill(parent, ...children) {
  const controls = () => Array.from(parent.querySelectorAll("a, button"));
  const focused = document.activeElement ? controls().indexOf(document.activeElement) : -1;
  parent.replaceChildren();
  populate(parent, {}, children);
  if (focused < 0) return;
  const successor = controls()[focused] || controls().pop();
  if (successor instanceof HTMLElement) successor.focus({ preventScroll: true });
}

/**
 * @param {number} event
 * @param {Child[]} children The default is the event's number.
 */
export function eventLink(event, ...children) {
  return html("a", { href: `#event=${event}` }, ...(children.length ? children : [`#${event}`]));
}

/**
 * Returns the parts of a sentence, in which text between backticks is code.
 * @param {string | null | undefined} text
 */
export function prose(text) {
  return (text || "").split(/`([^`\n]*)`/)
    .map((part, index) => (index % 2 ? html("code", {}, part) : part));
}

/**
 * Returns a line of code with a button that copies it.
 * @param {string} text
 */
export function copyable(text) {
  const code = html("code", {}, text);
  const button = html("button", { class: "small", onclick: copy }, "Copy");
  async function copy() {
    try {
      await navigator.clipboard.writeText(text);
      button.textContent = "Copied";
    } catch (denied) {
      const selection = getSelection();
      if (selection) selection.selectAllChildren(code);
      button.textContent = "Press Ctrl+C";
    }
    setTimeout(() => (button.textContent = "Copy"), 1500);
  }
  return html("span", { class: "copyable" }, code, button);
}
