// Starts the page. The attribute data-ready of the document becomes "true" after the first paint.
import { startThemes } from "./colors.js";
import { windowCommand } from "./commands.js";
import { startAddress, startControls } from "./controls.js";
import { startCurrentEvent } from "./current.js";
import { Diagram } from "./diagram.js";
import { byId, copyable, fill, html } from "./dom.js";
import { startFilters } from "./filters.js";
import { formatCount } from "./format.js";
import { counterexampleOfRun, namingOf, startCounterexample } from "./history.js";
import { startEventList } from "./list.js";
import { loadRun } from "./load.js";
import { startLogList } from "./logs.js";
import { hasWholeRun } from "./nodes.js";
import { notesContents, placeNotes } from "./notes.js";
import { startOverview } from "./overview.js";
import { renderHeader, runContents, startTabs } from "./panels.js";
import { Session } from "./session.js";
import { startStatePanel, windowLinks } from "./state.js";
import { whyContents } from "./why.js";

/** @param {Run} run */
function renderWindowNote(run) {
  const [{ first, last }] = run.windows;
  const kept = (run.description.kept || []).map((span) => span.map(formatCount).join(" to "));
  byId("window-note").hidden = hasWholeRun(run);
  fill(byId("window-note"), "Full state is kept for ", ...windowLinks(run),
    ` of ${formatCount(run.verdict.events)} (green). `,
    kept.length > 0 && `The trace is partial: outside events ${kept.join(", ")}, it has only ` +
      "faults and elections, and no messages. For all events, run the seed with --trace. ",
    html("details", {}, html("summary", {}, "Choose other events"),
      copyable(windowCommand(last < run.verdict.events ? last : first - 20000))));
}

/**
 * @param {Session} session
 * @param {ReturnType<typeof placeNotes>} notes
 */
function startSidePanel(session, notes) {
  const { run } = session;
  /** @type {[string, string][]} */
  const tabs = [["events", "Events"], ["about", "Run"]];
  if (session.log.length) tabs.splice(1, 0, ["log", "Logs"]);
  if (run.verdict.verdict !== "holds") tabs.unshift(["why", "Why it failed"]);
  if (notes.length) tabs.unshift(["notes", "Notes"]);
  const select = startTabs(tabs);
  fill(byId("notes"), ...notesContents(notes));
  fill(byId("why"), ...whyContents(session));
  fill(byId("about"), ...runContents(run));
  startEventList(session, () => select("events"));
  if (session.log.length) startLogList(session);
  startCurrentEvent(session);
  session.subscribe(["event"], () => {
    for (const item of document.querySelectorAll("li[data-event]")) {
      const current = item.getAttribute("data-event") === String(session.step.event);
      item.setAttribute("aria-current", String(current));
      if (current && item.closest(".notes")) {
        byId("notes").scrollTop = /** @type {HTMLElement} */ (item).offsetTop - 80;
      }
    }
  });
}

/** @param {Description} description */
async function startRunPage(description) {
  const run = await loadRun(description, byId("records").textContent || "");
  const session = new Session(run);
  const notes = placeNotes(run);
  const noted = notes.flatMap(({ step }) => (step ? [step] : [])).sort((a, b) => a.event - b.event);
  const counterexample = counterexampleOfRun(run, session.facts);
  renderHeader(description, run.seed);
  renderWindowNote(run);
  for (const id of ["toolbar", "side", "timeline"]) byId(id).hidden = false;
  if (counterexample) startCounterexample(byId("counterexample"), counterexample, namingOf(run));
  addEventListener("themechange", () => session.notify("theme"));
  new Diagram(session);
  startOverview(session);
  startFilters(session);
  startStatePanel(session);
  startSidePanel(session, notes);
  startControls(session, noted);
  session.zoom(1e-12);
  if (startAddress(session)) return;
  if (noted.length) {
    session.goTo(noted[0].event);
    session.showSurroundings();
  } else if (session.failureEvent === undefined) {
    session.showStart();
  } else {
    session.showViolatingStep();
    const item = document.querySelector(".decisive [aria-current=true]");
    const pane = byId("why");
    if (item instanceof HTMLElement) {
      pane.scrollTop = item.offsetTop + item.offsetHeight + 8 - pane.clientHeight;
    }
  }
}

/** @param {Description} description */
function startHistoryPage({ counterexample, report = [] }) {
  document.body.classList.add("history-page");
  if (counterexample) startCounterexample(byId("counterexample"), counterexample, namingOf());
  fill(byId("state"), html("section", {}, html("h2", {}, "Report"),
    html("pre", {}, report.join("\n"))));
}

async function startPage() {
  /** @type {Description} */
  const description = JSON.parse(byId("description").textContent || "");
  startThemes(() => dispatchEvent(new Event("themechange")));
  renderHeader(description, "");
  if (description.verdict) await startRunPage(description);
  else startHistoryPage(description);
  byId("loading").hidden = true;
  requestAnimationFrame(() => (document.documentElement.dataset.ready = "true"));
}

startPage().catch((error) => {
  byId("loading").textContent = `The trace cannot be shown: ${error.message}`;
  document.documentElement.dataset.ready = "failed";
  throw error;
});
