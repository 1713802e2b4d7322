// The list of events and its search field. Only the visible rows exist in the document.
import { oncePerFrame } from "./canvas.js";
import { summaryOf } from "./describe.js";
import { byId, fill, html } from "./dom.js";
import { firstIndex, formatCount, formatCounted, formatTime } from "./format.js";
import { hasWholeRun } from "./nodes.js";
import { windowLinks } from "./state.js";

/** @typedef {import("./session.js").Session} Session */

const ROW_HEIGHT = 54;

/**
 * @param {Session} session
 * @param {Step} step
 * @param {number} index
 */
function eventRow(session, step, index) {
  const { title, detail, effects } = summaryOf(session.run, step);
  const lines = [detail, effects.join("; ")];
  return html("a", {
    "class": `row${session.chainEvents.has(step.event) ? " chain" : ""}`,
    "style": `top: ${index * ROW_HEIGHT}px; height: ${ROW_HEIGHT}px`,
    "href": `#event=${step.event}`,
    "title": [detail, ...effects].join("\n").trim(),
    "tabindex": -1,
    "aria-current": step.event === session.step.event,
  },
  html("div", { class: "first" }, html("b", {}, title),
    html("span", { class: "muted" }, `#${step.event} · ${formatTime(step.time)}`)),
  html("div", { class: "muted" }, lines[0]), html("div", {}, lines[1]));
}

/**
 * Goes to the next or previous match, and wraps around at the end.
 * @param {Session} session
 * @param {1 | -1} direction
 */
export function goToMatch(session, direction) {
  const { matches } = session;
  if (session.advance(direction, matches) || !matches.length) return;
  session.goTo(matches[direction > 0 ? 0 : matches.length - 1].event);
}

/**
 * @param {Session} session
 * @param {() => void} reveal Shows the tab of the list.
 */
export function startEventList(session, reveal) {
  const viewport = byId("rows");
  const rows = html("div");
  const search = /** @type {HTMLInputElement} */ (byId("search"));
  const render = () => {
    const first = Math.max(Math.floor(viewport.scrollTop / ROW_HEIGHT) - 2, 0);
    const steps = session.matches.slice(first, first + viewport.clientHeight / ROW_HEIGHT + 6);
    fill(rows, ...steps.map((step, i) => eventRow(session, step, first + i)));
  };
  const follow = () => {
    const { run, matches, step, query } = session;
    const top = ROW_HEIGHT * firstIndex(matches.length, (i) => matches[i].event >= step.event);
    const room = viewport.clientHeight - ROW_HEIGHT;
    rows.style.height = `${matches.length * ROW_HEIGHT}px`;
    const limits = query && !hasWholeRun(run) ? [". Only ", ...windowLinks(run),
      ` of ${formatCount(run.verdict.events)} were fully searched.`] : [];
    fill(byId("match-count"), query ? formatCounted(matches.length, "match", "matches")
      : formatCounted(matches.length, "event"), ...limits);
    if (top < viewport.scrollTop || top > viewport.scrollTop + room) {
      viewport.scrollTop = top - room / 2;
    }
    render();
  };
  viewport.append(rows);
  viewport.addEventListener("scroll", oncePerFrame(render));
  new ResizeObserver(follow).observe(viewport);
  session.subscribe(["event", "filter"], follow);
  search.addEventListener("input", () => {
    session.query = search.value.startsWith("#") ? "" : search.value.trim();
    reveal();
    session.applyFilters();
  });
  search.addEventListener("keydown", ({ key, shiftKey }) => {
    const number = /^#(\d+)$/.exec(search.value.trim());
    if (key === "Enter" && number) session.goTo(Number(number[1]));
    else if (key === "Enter") goToMatch(session, shiftKey ? -1 : 1);
  });
}
