'use strict';

const HEX_BYTES_PER_LINE = 16;
const TIMES = ['ctime', 'mtime'];
/** In valid JSON: a string, an empty object or array, a punctuation mark, or a number or literal. */
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{[]\s*[}\]]|[{}[\],:]|[^\s{}[\],:]+/g;
/** Without a limit, the indentation of deeply nested data would take gigabytes. */
const JSON_INDENT_LEVELS_MAX = 32;

let shown = null;
/** Counts what was asked for: an answer that comes late must not stand below the name of another node. */
let looks = 0;
/** For each expanded tree item, the promise of its first page of children. */
const loading = new WeakMap();

const ask = (path, after = '') => request('page/znode', {path, after});

const childPath = (path, name) => (path === '/' ? '' : path) + '/' + name;

// --- the tree

/** A tree item. Clicking it selects the znode and expands or collapses its children. */
function branch(path, name, hasChildren) {
    const button = element('button', {type: 'button', 'data-path': path}, name);
    button.ariaExpanded = hasChildren ? 'false' : null;
    const item = element('li', {}, button);
    button.addEventListener('click', () => {
        location.hash = encodeURI(path);
        if (loading.has(item)) {
            collapse(item);
        } else {
            expand(item);
        }
    });
    return item;
}

function collapse(item) {
    loading.delete(item);
    item.lastChild.remove();
    item.firstChild.ariaExpanded &&= 'false';
}

/** Also queries a znode that had no children when it was listed, because it may have some by now. */
function expand(item) {
    if (!loading.has(item)) {
        const list = element('ul');
        item.append(list);
        loading.set(item, extend(list, item.firstChild.dataset.path, '').then(() => {
            if (list.isConnected) {
                item.firstChild.ariaExpanded = list.hasChildNodes() ? 'true' : null;
            }
        }));
    }
    return loading.get(item);
}

const treeButtons = () => [...byId('tree').querySelectorAll('button[data-path]')];

function markSelection() {
    const selected = addressed();
    for (const button of treeButtons()) {
        button.ariaCurrent = button.dataset.path === selected ? 'true' : null;
    }
}

/** Expands the ancestors of a znode, so that a link or the Back button shows the selection in the tree. */
async function reveal(path) {
    let ancestor = '/';
    for (const name of path.split('/').filter(Boolean)) {
        const button = treeButtons().find(candidate => candidate.dataset.path === ancestor);
        if (!button) {
            return;
        }
        await expand(button.parentNode);
        ancestor = childPath(ancestor, name);
    }
}

/** Adds the next page of children. */
async function extend(list, path, after) {
    try {
        const node = await ask(path, after);
        if (!node.children) {
            list.append(element('li', {class: 'dim'}, node.children_error ?? node.error));
            return;
        }
        const parents = new Set(node.with_children);
        list.append(...node.children.map(name => branch(childPath(path, name), name, parents.has(name))));
        markSelection();
        if (node.more) {
            const more = element('button', {type: 'button', class: 'dim'}, 'Show more …');
            const item = element('li', {}, more);
            more.addEventListener('click', () => {
                item.remove();
                extend(list, path, node.children.at(-1));
            });
            list.append(item);
        }
    } catch (failure) {
        list.append(element('li', {class: 'bad'}, failure.message));
    }
}

// --- one node

function asHex(bytes) {
    const lines = [];
    for (let at = 0; at < bytes.length; at += HEX_BYTES_PER_LINE) {
        const part = [...bytes.subarray(at, at + HEX_BYTES_PER_LINE)];
        lines.push(at.toString(16).padStart(6, '0') + '  '
            + part.map(byte => byte.toString(16).padStart(2, '0')).join(' ').padEnd(3 * HEX_BYTES_PER_LINE) + ' '
            + part.map(byte => byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.').join(''));
    }
    return lines.join('\n');
}

/**
 * Changes only the whitespace between tokens. Printing the parsed value instead would round large numbers, turn 1.0 into 1,
 * drop duplicate keys, reorder numeric keys and rewrite escapes.
 */
function indentJson(validJson) {
    let depth = 0;
    const newLine = () => '\n' + '  '.repeat(Math.min(depth, JSON_INDENT_LEVELS_MAX));
    return validJson.match(JSON_TOKEN).map(token => {
        switch (token) {
            case '{':
            case '[':
                depth++;
                return token + newLine();
            case '}':
            case ']':
                depth--;
                return newLine() + token;
            case ',':
                return token + newLine();
            case ':':
                return ': ';
            default:
                return token;
        }
    }).join('');
}

const asText = bytes => new TextDecoder().decode(bytes);

function asJson(bytes, truncated) {
    if (truncated) {
        return 'Too large to format as JSON. The data begins with:\n' + asText(bytes);
    }
    try {
        const text = new TextDecoder('utf-8', {fatal: true}).decode(bytes);
        JSON.parse(text);
        return indentJson(text);
    } catch {
        return 'Not valid JSON:\n' + asText(bytes);
    }
}

function showData() {
    if (!shown?.may_read) {
        byId('data').textContent = 'Not allowed. Sign in as a user with READ permission on this znode.';
        byId('size').textContent = '';
        return;
    }
    const bytes = Uint8Array.from(atob(shown.data), letter => letter.charCodeAt(0));
    const truncated = bytes.length < shown.stat.dataLength;
    const format = {text: asText, JSON: asJson, hex: asHex}[byId('form').value];
    byId('size').textContent = shown.stat.dataLength + ' bytes' + (truncated ? ', showing the first ' + bytes.length : '');
    byId('data').textContent = visible(format(bytes, truncated));
}

function pairs(entries) {
    return entries.map(([name, value]) => element('div', {}, element('dt', {}, name), element('dd', {}, value)));
}

const sessionLink = (find, text) => element('a', {href: 'sessions#' + encodeURI(find)}, text);

function statValue(name, value, path) {
    if (name === 'ephemeralOwner' && value !== '0x0') {
        return sessionLink(value, value);
    }
    if (name === 'numChildren' && value > 0) {
        return element('span', {}, value + ' (', sessionLink(path, 'owners'), ')');
    }
    return TIMES.includes(name) ? new Date(value).toLocaleString() : value;
}

function changeRow(change) {
    const cells = [new Date(change.time).toLocaleString(), change.zxid, change.change,
        change.session ? sessionLink(change.session, change.by) : change.by,
        element('a', {href: '#' + encodeURI(change.path)}, change.path)];
    return element('tr', {}, ...cells.map(cell => element('td', {}, cell)));
}

function historyNote(answer) {
    const empty = answer.changes.length === 0 ? 'No changes that you may read. ' : '';
    return (answer.truncated ? 'Older changes are left out: select a znode further down, or use lockstep history. ' : empty)
        + (answer.hidden ? 'ACLs hide changes from you: sign in, or check the password. ' : '')
        + 'The journal has all changes after zxid ' + answer.complete_after_zxid
        + (answer.oldest_time ? ', and reaches back to ' + new Date(answer.oldest_time).toLocaleString() : '') + '.';
}

function showChanges(changes, note) {
    byId('changes').replaceChildren(...changes.map(changeRow));
    byId('history').hidden = changes.length === 0;
    byId('history-note').textContent = note;
}

async function showHistory(path, look) {
    showChanges([], 'Loading …');
    const [changes, note] = await request('page/history', {path})
        .then(answer => [answer.changes, historyNote(answer)], failure => [[], 'Not available: ' + failure.message]);
    if (look === looks) {
        showChanges(changes, note);
    }
}

const addressed = () => addressedText() || '/';

async function show() {
    const look = ++looks;
    const path = addressed();
    markSelection();
    reveal(path);
    const node = await ask(path).catch(failure => ({exists: false, error: failure.message}));
    if (look !== looks) {
        return;
    }
    shown = node;
    byId('path').textContent = visible(path);
    byId('error').textContent = visible(node.error ?? '');
    byId('node').hidden = !shown?.exists;
    if (shown?.exists) {
        showData();
        byId('acl').replaceChildren(...pairs(shown.acl ? shown.acl.map(entry => [entry.scheme + ':' + entry.id, entry.perms])
            : [['', 'Not allowed.']]));
        byId('stat').replaceChildren(...pairs(Object.entries(shown.stat ?? {}).map(([name, value]) =>
            [name, statValue(name, value, path)])));
    }
    showHistory(path, look);
}

function showTree() {
    const root = branch('/', '/', true);
    byId('tree').replaceChildren(root);
    expand(root);
}

byId('form').addEventListener('change', showData);
onSignIn(who => {
    byId('who').textContent = 'Browsing znodes ' + visible(who);
    showTree();
    show();
});
addEventListener('hashchange', show);
showTree();
show();
