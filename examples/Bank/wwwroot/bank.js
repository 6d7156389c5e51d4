import { ask, askNext, nodes, start } from './nodes.js';
import { whileBusy } from './presses.js';

const Pause = 1000;
const money = new Intl.NumberFormat('en', { minimumFractionDigits: 2 });
const find = (selector, parent = document) => parent.querySelector(selector);
const accountPath = name => `/api/accounts/${encodeURIComponent(name)}`;
const cards = new Map();

function element(tag, text, className = '') {
  const created = document.createElement(tag);
  created.textContent = text;
  created.className = className;
  return created;
}

/** Without a value of its own, an option would drop the spaces around a name, and mean another account. */
const optionOf = name => new Option(shownName(name), name);

/** Quotes a name whose spaces would not be seen. */
const shownName = name => /^\s|\s\s|\s$/.test(name) ? `“${name.replaceAll(' ', '\u00a0')}”` : name;

/** Replaces the items of a list if they have changed, so that a button keeps the focus while nothing happens. */
function showItems(list, items, create) {
  const shown = JSON.stringify(items);
  if (list.dataset.shown === shown) return;
  list.dataset.shown = shown;
  list.replaceChildren(...items.map(create));
}

function notify(text, isProblem = false) {
  const notice = find('#notice');
  notice.textContent = text;
  notice.classList.toggle('problem', isProblem);
}

/** Sends a request that changes something, says what came of it, and shows the accounts. */
async function act(done, method, path, body) {
  try {
    const { node } = await whileBusy(() => ask(method, path, body));
    notify(`${done} ${node} answered.`);
  } catch (problem) {
    notify(problem.message, true);
  }
  await refresh();
}

function onSubmit(form, send) {
  form.addEventListener('submit', event => {
    event.preventDefault();
    send(Object.fromEntries(new FormData(form)));
  });
}

function createCard(name) {
  const card = find('#account').content.cloneNode(true).firstElementChild;
  find('h3', card).textContent = shownName(name);
  find('.deposit input', card).setAttribute('aria-label', `Amount to deposit for ${name}`);
  find('.close', card).setAttribute('aria-label', `Close ${name}`);
  find('.close', card).addEventListener('click', () => act(`${name} is closed.`, 'DELETE', accountPath(name)));
  onSubmit(find('.deposit', card), ({ amount }) =>
    act(`${name} has received ${money.format(amount)}.`, 'POST', `${accountPath(name)}/deposits`, { amount: Number(amount) }));
  return card;
}

function orderItem(account, { to, amount, everySeconds }) {
  const item = element('li', `${money.format(amount)} to ${to} every ${everySeconds} s`);
  const cancel = element('button', 'Cancel', 'quiet');
  cancel.setAttribute('aria-label', `Cancel the standing order to ${to}`);
  cancel.addEventListener('click', () => act(
    `${account} no longer pays ${to}.`, 'DELETE', `${accountPath(account)}/standing-orders/${encodeURIComponent(to)}`));
  item.append(cancel);
  return item;
}

function movementItem({ text, amount }) {
  const item = element('li', text);
  item.append(element('span', `${amount > 0 ? '+' : '−'}${money.format(Math.abs(amount))}`, amount > 0 ? 'in' : 'out'));
  return item;
}

function showAccount(account) {
  if (!cards.has(account.name)) cards.set(account.name, createCard(account.name));
  const card = cards.get(account.name);
  const sent = account.onTheWay.reduce((sum, payment) => sum + payment.amount, 0);
  find('.balance', card).textContent = money.format(account.balance);
  find('.on-the-way', card).textContent = sent > 0 ? `${money.format(sent)} on the way` : '';
  showItems(find('.orders', card), account.standingOrders, order => orderItem(account.name, order));
  showItems(find('.movements', card), account.movements.slice(0, 5), movementItem);
  return card;
}

function showAccounts(accounts) {
  const names = accounts.map(account => account.name);
  for (const name of [...cards.keys()].filter(name => !names.includes(name))) {
    cards.get(name).remove();
    cards.delete(name);
  }
  const list = find('#accounts');
  accounts.map(showAccount).forEach((card, i) => {
    if (list.children[i] !== card) list.insertBefore(card, list.children[i] ?? null);
  });
  find('#empty').hidden = accounts.length > 0;
  const total = accounts.reduce((sum, account) => sum + account.balance, 0);
  find('#total').textContent = accounts.length === 0 ? '' : `${money.format(total)} in all`;
  const from = find('#transfer [name=from]');
  const chosen = from.value;
  showItems(from, names, optionOf);
  if (names.includes(chosen)) from.value = chosen;
  showItems(find('#names'), names, optionOf);
}

function showNodes(answering) {
  showItems(find('#nodes'), nodes.map(({ id, isUp }) => ({ id, isUp, answered: id === answering })), node => {
    const item = element('li', node.id, node.isUp ? 'up' : 'down');
    item.append(element('span', node.answered ? 'answered' : node.isUp ? 'up' : 'no answer'));
    return item;
  });
}

async function refresh() {
  try {
    const { node, body } = await askNext('/api/accounts');
    showAccounts(body);
    showNodes(node);
  } catch (problem) {
    showNodes(null);
    notify(problem.message, true);
  }
}

onSubmit(find('#open'), ({ name }) => {
  find('#open').reset();
  act(`${name} is open.`, 'PUT', accountPath(name));
});

onSubmit(find('#transfer'), ({ from, to, amount, every }) => Number(every) === 0
  ? act(`${money.format(amount)} left for ${to}.`, 'POST', `${accountPath(from)}/transfers`, { to, amount: Number(amount) })
  : act(`${from} pays ${to} from now on.`, 'PUT', `${accountPath(from)}/standing-orders/${encodeURIComponent(to)}`,
    { amount: Number(amount), everySeconds: Number(every) }));

await start();
while (true) {
  await refresh();
  await new Promise(resolve => setTimeout(resolve, Pause));
}
