// The newest records of the audit trail, for administrators.
import { get } from "./api.js";
import { byId, make, refill, say, tableOf } from "./dom.js";
import { poll } from "./poll.js";
import { views } from "./views.js";

const pause = 3_000;

export function watchAudit() {
  const table = tableOf("audit-rows", "The newest records", ["When (UTC)", "Who", "From", "What"]);
  byId("no-audit").before(table.element);
  byId("audit").hidden = false;
  poll(() => views.shows("audit"), () => refresh(table.rows), pause);
}

async function refresh(rows) {
  try {
    const { records } = await get("audit?limit=20");
    refill(rows, records.map(rowOf));
    say(byId("no-audit"), records.length > 0 ? "" : "No administrator has changed anything yet.");
  } catch (e) {
    say(byId("no-audit"), `This may be out of date: ${e.message}`);
  }
}

const rowOf = record => make("tr", {},
  make("th", { scope: "row", textContent: record.at.slice(0, 19).replace("T", " ") }),
  make("td", { textContent: record.who }),
  make("td", { textContent: record.from }),
  make("td", {}, make("code", { textContent: record.what })));
