/** The live tail of a topic: rows that the server renders, newest first. */

const MAX_ROWS = 500;
const RECONNECT_MILLIS = 2000;

/** @typedef {{messages: unknown[], skipped: number, problems: string[]}} Round */

/** @param {HTMLElement} card */
function follow(card) {
  /** @param {string} selector */
  const part = (selector) => /** @type {HTMLElement} */ (card.querySelector(selector));
  const table = part("tbody");
  const button = part("#tail-pause");
  const problem = part("#tail-problem");
  const numbers = new Intl.NumberFormat(document.documentElement.lang);

  /** @type {Element[]} not yet shown, oldest first */
  const held = [];
  let received = 0;
  let skipped = 0;
  let isPaused = false;
  let isConnected = false;
  let hasGap = false;
  let problems = "";

  function show() {
    // A long pause keeps the newest rows.
    skipped += held.splice(0, Math.max(0, held.length - MAX_ROWS)).length;
    if (!isPaused) {
      table.prepend(...held.splice(0).reverse());
      [...table.children].slice(MAX_ROWS).forEach((row) => row.remove());
    }
    card.dataset.state = isPaused ? "paused" : isConnected ? "live" : "connecting";
    part("#tail-received").textContent = numbers.format(received);
    part("#tail-skipped").textContent = numbers.format(skipped);
    const text = problems || (hasGap ? (problem.dataset.gap ?? "") : "");
    if (problem.textContent !== text) {
      problem.textContent = text;
      problem.hidden = text === "";
    }
  }

  function connect() {
    const source = new EventSource(card.dataset.events ?? "");
    source.addEventListener("open", () => {
      isConnected = true;
      problems = "";
      show();
    });
    source.addEventListener("rows", (event) => {
      const rows = document.createElement("template");
      rows.innerHTML = event.data;
      held.push(...rows.content.children);
    });
    source.addEventListener("round", (event) => {
      /** @type {Round} */
      const round = JSON.parse(event.data);
      received += round.messages.length;
      skipped += round.skipped;
      problems = round.problems.join("; ");
      show();
    });
    // By itself, an EventSource would not try again after an error status.
    source.addEventListener("error", () => {
      source.close();
      hasGap ||= isConnected;
      isConnected = false;
      show();
      setTimeout(connect, RECONNECT_MILLIS);
    });
  }

  button.addEventListener("click", () => {
    isPaused = !isPaused;
    button.textContent = (isPaused ? button.dataset.resume : button.dataset.pause) ?? "";
    show();
  });
  connect();
}

const card = document.getElementById("tail");
if (card) {
  follow(card);
}
