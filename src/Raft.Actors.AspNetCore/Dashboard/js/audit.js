// The audit trail, for administrators: the newest records first.
import { get } from "./api.js";
import { byId, make, refill, say, tableOf } from "./dom.js";
import { PagedList } from "./paged-list.js";
import { poll } from "./poll.js";
import { dateAndTime } from "./time.js";
import { views } from "./views.js";

const pause = 3_000;
const maxPage = 200;

export function watchAudit() {
  const table = tableOf("audit-rows", "Records, the newest first", ["When", "Who", "From", "Outcome", "What"]);
  const list = new PagedList({
    name: "audit",
    defaults: { contains: "", outcome: "" },
    fields: { contains: byId("audit-contains"), outcome: byId("audit-outcome") },
    more: byId("more-audit"),
    readPage,
    draw: () => draw(list, table.rows),
  });
  byId("no-audit").before(table.element);
  byId("audit").hidden = false;
  poll(() => views.shows("audit"), () => list.read(), pause);
}

async function readPage(filter, before, count) {
  const query = new URLSearchParams({ ...filter, before: before ?? "", limit: Math.min(count, maxPage) });
  const { records, next } = await get(`audit?${query}`);
  return { items: records, next };
}

function draw({ shown, trouble, filter }, rows) {
  refill(rows, shown.map(rowOf));
  const ifNone = filter.contains || filter.outcome ? "No record matches." : "Nothing has been recorded yet.";
  say(byId("no-audit"), shown.length === 0 ? trouble ?? ifNone : trouble ? `This may be out of date: ${trouble}` : "");
}

const outcomeOf = ({ outcome, status, count }) =>
  `${outcome}${status ? ` (${status})` : ""}${count > 1 ? `, ${count.toLocaleString("en")} times` : ""}`;

const rowOf = record => make("tr", {},
  make("th", { scope: "row", textContent: dateAndTime(record.at) }),
  make("td", { textContent: record.who }),
  make("td", { textContent: record.from }),
  make("td", { className: record.outcome === "done" ? "" : "problem", textContent: outcomeOf(record) }),
  make("td", {}, make("code", { textContent: record.what })));
