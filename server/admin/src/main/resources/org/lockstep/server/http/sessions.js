'use strict';

const STATES = {connected: 'good', disconnected: 'warn', expired: 'bad', unchecked: 'dim'};

/** Counts the requests, so that a late answer does not replace a newer one. */
let requests = 0;
let nextPage = null;

const znodeLink = path => element('a', {href: 'znodes#' + encodeURI(path)}, path);

/** For each column, its heading and a session's cell. What nobody has observed is null. */
function columns(answer) {
    return [
        ['Session', session => session.id && element('a', {href: '#' + session.id}, session.id)],
        ['State', session => element('span', {class: STATES[session.state] ?? ''}, session.state)],
        ['Address', session => session.address],
        ['Server', session => session.server],
        ...(answer.shows_users ? [['User', session => session.user || null]] : []),
        ['Timeout', session => session.timeout_ms && session.timeout_ms / 1000 + ' s'],
        ['Last contact', session => session.last_contact && clockTime(session.last_contact)],
        ['Ephemerals', session => session.ephemerals],
        ['Watches', session => session.watches],
        ...('znodes' in answer ? [['Znode', session => znodeLink(session.znode)]] : []),
    ];
}

function showTable(answer) {
    const shown = columns(answer);
    byId('headings').replaceChildren(...shown.map(([title]) => element('th', {}, title)));
    byId('rows').replaceChildren(...answer.sessions.map(session => element('tr', {},
        ...shown.map(([title, cell]) => element('td', {'data-title': title}, cell(session) ?? '–')))));
    byId('sessions').hidden = answer.sessions.length === 0;
    nextPage = answer.next;
    byId('next').hidden = !nextPage;
}

function endOf(session, period) {
    const between = 'between ' + clockTime(period.from) + ' and ' + clockTime(period.to);
    return [
        element('p', {id: 'end'}, (session.state === 'closed' ? 'Its client closed it' : 'It expired') + ' at ' + clockTime(session.ended)
            + (session.reason ? ', because ' + session.reason : '') + '.'),
        element('p', {}, period.events.length ? 'The ensemble’s events ' + between + ':' : 'The servers have no event ' + between + '.'),
        element('ol', {class: 'events'}, ...period.events.map(eventItem)),
        element('p', {class: 'dim'}, eventGaps(period.servers, period.from)),
    ];
}

function ephemeralsOf(session, paths) {
    return [
        element('h2', {}, 'Ephemerals', element('small', {}, paths.length < session.ephemerals ? 'only the first that you may read' : '')),
        element('ul', {}, ...paths.map(path => element('li', {}, znodeLink(path)))),
    ];
}

function showDetails(answer) {
    const [session] = answer.sessions;
    byId('details').replaceChildren(...(answer.before_end ? endOf(session, answer.before_end)
        : answer.paths && session.ephemerals ? ephemeralsOf(session, answer.paths) : []));
}

function summary(answer, find) {
    if ('znodes' in answer) {
        return answer.znodes === null ? 'There is no such znode.' : answer.znodes === 0 ? 'The znode is not ephemeral, and has no children.'
            : 'In the usual lock recipe, the first row is the holder.'
            + (answer.znodes > answer.sessions.length ? ' Only the first of ' + answer.znodes + ' children are listed.' : '');
    }
    if (find && answer.sessions.length === 0) {
        const reach = state => 'The servers remember ' + (answer['oldest_' + state]
            ? state + ' sessions back to ' + clockTime(answer['oldest_' + state]) : 'no ' + state + ' session') + '.';
        return 'No such session is alive or remembered. ' + reach('closed') + ' ' + reach('expired');
    }
    return 'Live sessions in the ensemble: ' + answer.live + '.';
}

function notes(answer, find) {
    return [
        summary(answer, find),
        ...(answer.shows_users ? [] : ['Only the super user sees users.']),
        ...answer.missing.map(id => 'Server ' + id + ' is not serving or has not answered, so details of its clients are missing.'),
    ].join(' ');
}

async function show(after) {
    const number = ++requests;
    const find = addressedText();
    byId('find').value = find;
    const answer = await request('page/sessions', after ? {find, after} : {find}).catch(failure => ({error: failure.message, sessions: []}));
    if (number === requests) {
        byId('error').textContent = visible(answer.error ?? '');
        showTable(answer);
        showDetails(answer);
        byId('note').textContent = answer.error ? '' : notes(answer, find);
    }
}

byId('search').addEventListener('submit', event => {
    event.preventDefault();
    const unchanged = byId('find').value === addressedText();
    location.hash = encodeURI(byId('find').value);
    if (unchanged) {
        show();
    }
});
byId('next').addEventListener('click', () => show(nextPage));
onSignIn(who => {
    byId('who').textContent = 'Viewing sessions ' + visible(who);
    show();
});
addEventListener('hashchange', () => show());
show();
