// The newest records of the audit trail, for administrators.
import { get } from "./api.js";
import { byId, make, refill } from "./dom.js";

const interval = 3_000;

export async function watchAudit() {
  try {
    const { records } = await get("audit?limit=20");
    byId("audit").hidden = false;
    byId("no-audit").hidden = records.length > 0;
    refill(byId("audit-rows"), records.map(rowOf));
  } catch {
    // The page says elsewhere that the connection or the leader is lost.
  }
  setTimeout(watchAudit, interval);
}

const rowOf = record => make("tr", {},
  make("th", { scope: "row", textContent: record.at.slice(0, 19).replace("T", " ") }),
  make("td", { textContent: record.who }),
  make("td", { textContent: record.from }),
  make("td", {}, make("code", { textContent: record.what })));
