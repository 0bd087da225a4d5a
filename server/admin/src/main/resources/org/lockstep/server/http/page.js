'use strict';

const SECONDS = 300;
const GAP_MILLIS = 2500;
const STEP_MILLIS_MIN = 500;
const BELOW_MILLI = 500;
const ASK_MILLIS = 1000;
const BUSY_PATHS = 8;
const BUSY_OTHERS = 5;
const ANSWER_MILLIS_MAX = 5000;
/** Covers clocks that differ, and answers that are late. */
const EVENT_OVERLAP_MILLIS = 60000;
/** For each kind, so that a storm of one pushes out no other. */
const EVENTS_PER_KIND = 600;
const OUTAGE_MILLIS_MIN = 1000;
const REQUESTS = ['reads', 'writes'];
/** What a write is doing, and what to check if that is slow. */
const STAGES = {
    'write.decode': ['Reading the request', 'request sizes, CPU'],
    'write.queue': ['Waiting for a log position', 'load, view changes'],
    'write.secure': ['Writing to this server’s log', 'this server’s disk'],
    'write.stable': ['Waiting for the other servers', 'their disks, the network'],
    'write.apply': ['Updating the znodes', 'request sizes, free memory'],
    'write.reply': ['Sending the reply', 'CPU, number of clients'],
    'log.flush': ['One fsync of the log', 'this server’s disk'],
};
/** The JSON has ZooKeeper's modes, for monitors. The page uses the words of 'lockstep status'. */
const ROLES = {leader: 'member', follower: 'member', missing: 'down', suspected: 'not answering', 'disk full': 'waiting',
    unknown: 'unchecked'};
/** Any other reason for a standby needs attention. */
const HEALTHY_STANDBYS = ['pinned', 'distant'];
const STATES = {
    'member': 'good', 'observer': 'good', 'guest': 'good', 'standby': 'good', 'standalone': 'good', 'installing': 'good',
    'catching up': 'warn', 'read-only': 'warn', 'waiting': 'bad', 'not answering': 'bad', 'down': 'bad', 'not serving': 'bad',
    'unchecked': 'dim',
};

const ANSWERS = {yes: {text: 'Yes', kind: 'good'}, pause: {text: 'With a pause', kind: 'warn'}, no: {text: 'No', kind: 'bad'}};

let samples = [];
let pointedSeconds = null;
/** Oldest first. */
let events = [];
let eventsSince = 0;
/** What each server says about itself, by id. */
let reports = new Map();
let ownId = null;

const whole = new Intl.NumberFormat('en', {maximumFractionDigits: 0});
const short = new Intl.NumberFormat('en', {maximumSignificantDigits: 3});

function bytes(count) {
    const power = count < 1000 ? 0 : Math.min(4, Math.floor(Math.log10(count) / 3));
    return short.format(count / 1000 ** power) + ' ' + ['B', 'kB', 'MB', 'GB', 'TB'][power];
}

function duration(millis) {
    const minutes = Math.floor(millis / 60000);
    return minutes < 1 ? Math.floor(millis / 1000) + ' s' : minutes < 60 ? minutes + ' min'
        : minutes < 2880 ? Math.floor(minutes / 60) + ' h ' + minutes % 60 + ' min' : Math.floor(minutes / 1440) + ' days';
}

/** Requests are timed in whole milliseconds: 0 is less than one. */
function latency(micros) {
    return micros === null ? '–' : micros === 0 ? '< 1 ms' : micros < 1000 ? micros + ' µs'
        : micros < 1e6 ? short.format(micros / 1000) + ' ms' : short.format(micros / 1e6) + ' s';
}

// --- the ensemble, and this server

/** A server knows its state best. Without its report, the view tells. Either can be a second older than the other. */
function roleOf(server) {
    const report = reports.get(server.id);
    const isOutdated = report?.ready && (server.standby || ['missing', 'not serving'].includes(server.state));
    return report?.state && !isOutdated ? report.state : ROLES[server.state] ?? server.state;
}

function isUnhealthyStandby(server) {
    return Boolean(server.standby) && !HEALTHY_STANDBYS.includes(server.standby.reason);
}

function showState(text, kind) {
    byId('state').textContent = text;
    byId('state').className = 'badge ' + kind;
    document.title = text + ' – Lockstep ' + location.host;
}

/** An observer only knows the members of the view, so it judges any other server by whether that server reports metrics. */
function isUnavailable(server) {
    return roleOf(server) === 'unchecked' ? !server.figures : STATES[roleOf(server)] !== 'good';
}

/** The badge and the frame around the view are green only while every configured server is healthy. */
function showHealth(status) {
    const servers = status.servers ?? [];
    const unavailable = servers.filter(isUnavailable).length;
    const degraded = unavailable > 0 || servers.some(isUnhealthyStandby);
    const role = roleOf(servers.find(server => server.id === status.id) ?? {id: status.id, state: status.mode ?? 'starting'});
    const kind = STATES[role] ?? 'warn';
    document.body.classList.toggle('degraded', degraded);
    if (kind === 'good' && unavailable > 0) {
        showState(role + ' · ' + unavailable + ' of ' + servers.length + ' servers unavailable', 'warn');
    } else {
        const standbys = servers.filter(server => server.standby).length;
        showState(standbys > 0 ? role + ' · ' + standbys + ' on standby' : role, kind === 'good' && degraded ? 'warn' : kind);
    }
}

/** What the server tells of itself; one that tells nothing does not serve, or cannot be reached. */
function serverFigures(figures) {
    const perSecond = measured => measured ? whole.format(measured.per_second) + ' /s' : '–';
    const both = measured => measured?.per_second ? latency(measured.p50_us) + ' · ' + latency(measured.p99_us) : '–';
    const answer = ANSWERS[figures.restart?.answer] ?? {text: '–'};
    return [
        ['Reads', perSecond(figures.reads)],
        ['Writes', perSecond(figures.writes)],
        ['Write latency', both(figures.writes)],
        ['Log fsync', both(figures.flushes)],
        ['Clients', whole.format(figures.connections)],
        ['Free disk', figures.disk_free_bytes === null ? '–' : bytes(figures.disk_free_bytes), figures.disk_low ? 'bad' : ''],
        ['Safe to restart', answer.text, answer.kind],
    ];
}

/** Since when and why a server is out, what to do, its version, and a certificate that is about to expire. */
function serverNotes(server) {
    const role = roleOf(server);
    const report = reports.get(server.id) ?? {};
    const isOut = role === 'standby' || STATES[role] !== 'good';
    const current = isOut && report.state === role ? report : {};
    const why = role === 'standby' && server.standby ? server.standby.why : current.cause;
    const notes = [
        [why && (role === 'down' ? why : 'because ' + why), 'why dim'],
        [current.since && 'since ' + clockTime(current.since), 'since dim'],
        [role === 'down' ? 'Start it, or check its host and network.' : current.next_step, 'step'],
        [report.certificate_expiry && 'A certificate ' + (report.certificate_expiry < Date.now() ? 'expired' : 'expires') + ' at '
            + new Date(report.certificate_expiry).toLocaleString() + '.', 'certificate warn'],
        [report.version && 'version ' + report.version, 'version dim'],
    ];
    return notes.filter(([text]) => text).map(([text, kind]) => element('span', {class: 'note ' + kind}, text));
}

function serverTile(server, own) {
    const name = element('b', {}, String(server.id));
    const kind = isUnhealthyStandby(server) ? 'warn' : STATES[roleOf(server)] ?? 'dim';
    const tile = element('div', {class: 'server' + (server.id === own ? ' self' : '')}, name,
        server.id === own ? element('small', {class: 'dim'}, 'this server') : '',
        element('span', {}, server.host), element('span', {class: kind}, roleOf(server)));
    tile.append(...serverNotes(server));
    if (server.figures) {
        tile.append(element('dl', {}, ...serverFigures(server.figures).map(([title, value, kind]) =>
            element('div', {}, element('dt', {}, title), element('dd', {class: kind ?? ''}, value)))));
    }
    return tile;
}

function serverGroup(title, kind, servers, own) {
    return element('div', {class: 'group ' + kind}, element('h3', {}, title),
        element('div', {}, ...servers.map(server => serverTile(server, own))));
}

function showEnsemble(status) {
    const servers = status.servers ?? [];
    const members = servers.filter(server => server.in_view);
    const standbys = servers.filter(server => server.standby);
    const others = servers.filter(server => !server.in_view && !server.standby);
    byId('servers').replaceChildren(
        ...(members.length ? [serverGroup(status.view ? 'View ' + status.view : 'Standalone', 'view', members, status.id)] : []),
        ...(standbys.length ? [serverGroup('Standby', '', standbys, status.id)] : []),
        ...(others.length ? [serverGroup(members.length ? 'Not in the view' : 'No view', '', others, status.id)] : []),
        ...(servers.length ? [] : ['The server is starting.']));
    showAdvice(ANSWERS[status.restart.answer], status.restart.why);
}

/** Why this server is not simply a member, or cannot write, and what to do about it. */
function showRole(self) {
    byId('role').textContent = self?.summary ?? '';
    byId('role').className = self?.ready ? '' : 'bad';
}

function showAdvice(answer, why) {
    byId('restart').replaceChildren('Safe to restart this server? ', element('b', {class: answer.kind}, answer.text + '.'), ' ' + why);
}

/** What was true when the server last answered need not be true now. */
function showSilence() {
    showState('not responding', 'bad');
    document.body.classList.add('old');
    showRole(null);
    showAdvice({text: 'Unknown', kind: 'bad'},
        'The server is not responding, so this page is out of date. Open the page of another server.');
}

/** While another ensemble has the say, that is the first thing to know. */
function showMigration(migration) {
    byId('migration').textContent = migration ? 'This ensemble ' + migration.text + '.' : '';
}

/** Acknowledged writes that some member has not fsynced. */
function exposure({unsynced_writes: writes, unsynced_age_ms: ageMillis}) {
    return writes ? whole.format(writes) + (writes === 1 ? ' write, ' : ' writes, ') + latency(1000 * ageMillis) : 'Nothing';
}

function showFigures(status) {
    const figures = status.serving ? [
        ['Connections', whole.format(status.connections)],
        ['Sessions', whole.format(status.sessions)],
        ['Watches', whole.format(status.watches)],
        ['Znodes', whole.format(status.znodes)],
        ['Ephemerals', whole.format(status.ephemerals)],
        ['Data size', bytes(status.data_bytes)],
        ['Pending requests', whole.format(status.outstanding_requests)],
        ['Last zxid', status.last_zxid],
        ['Uptime', duration(status.uptime)],
        ['Fsync policy', status.fsync_policy, status.fsync_policy_unsafe ? 'warn' : ''],
        ['At risk in a power loss', exposure(status), status.unsynced_writes ? 'warn' : ''],
    ] : [];
    if (status.disk_free_bytes !== null) {
        figures.push(['Free disk space', bytes(status.disk_free_bytes), status.disk_low ? 'bad' : '']);
    }
    figures.push(['Version', (status.version ?? '–').split(',')[0]]);
    byId('figures').replaceChildren(...figures.map(([name, value, kind]) =>
        element('div', {}, element('dt', {}, name), element('dd', {class: kind ?? ''}, value))));
}

/** Lines with a bar behind each, as long as its part of all requests. */
function busy(title, lines, name, all, kind = '') {
    return element('div', {class: kind}, element('h3', {}, title), ...lines.map(line => {
        const spot = element('div', {class: 'spot'}, element('span', {}, line[name]),
            element('output', {}, short.format(line.requests_per_second)));
        spot.style.backgroundSize = Math.min(100, 100 * line.requests_per_second / all) + '% 100%';
        return spot;
    }));
}

function showBusiest(top) {
    const all = top?.requests_per_second;
    byId('busiest').replaceChildren(...(all ? [
        busy('Paths (each includes its unlisted descendants)', top.paths.slice(0, BUSY_PATHS), 'path', all, 'all'),
        busy('Sessions', top.sessions.slice(0, BUSY_OTHERS), 'session', all),
        element('div', {}, busy('Clients', top.addresses.slice(0, BUSY_OTHERS), 'address', all),
            busy('Operations', top.operations.slice(0, BUSY_OTHERS), 'operation', all)),
    ] : ['No recent requests.']));
}

// --- what changes with time

/** A chart as wide as the last minutes; its lines are paths of these classes. Pointing at one points at the same second in all. */
function chart(...lines) {
    const svg = document.createElementNS('http://www.w3.org/2000/svg', 'svg');
    svg.setAttribute('class', 'chart');
    svg.setAttribute('viewBox', '0 0 ' + SECONDS + ' 100');
    svg.setAttribute('preserveAspectRatio', 'none');
    for (const line of ['outages', 'grid', 'marks', ...lines, 'rule']) {
        const path = document.createElementNS('http://www.w3.org/2000/svg', 'path');
        path.setAttribute('class', line);
        svg.append(path);
    }
    svg.addEventListener('pointermove', event => {
        const box = svg.getBoundingClientRect();
        pointedSeconds = SECONDS * (1 - (event.clientX - box.left) / box.width);
        drawSamples();
    });
    svg.addEventListener('pointerleave', () => {
        pointedSeconds = null;
        drawSamples();
    });
    return svg;
}

function draw(svg, line, heights) {
    const newest = samples.at(-1).time;
    let path = '';
    let before = null;
    samples.forEach((sample, i) => {
        const height = heights[i];
        if (height === null) {
            before = null;
            return;
        }
        const at = (SECONDS - (newest - sample.time) / 1000).toFixed(1) + ' ' + (96 - 92 * height).toFixed(1);
        path += before !== null && sample.time - before < GAP_MILLIS ? 'L' + at : 'M' + at + 'L' + at;
        before = sample.time;
    });
    svg.querySelector('.' + line).setAttribute('d', path);
}

/** The times without a commit, as [from, to]. The last lasts until now if this server cannot commit a write. */
function outages() {
    const own = reports.get(ownId);
    return [...events.filter(event => event.pause_ms).map(event => [event.time - event.pause_ms, event.time]),
        ...(own && !own.ready ? [[own.since, samples.at(-1).time]] : [])];
}

function drawMarks(svg) {
    const start = samples.at(-1).time - SECONDS * 1000;
    const x = time => Math.min(SECONDS, Math.max(0, time - start) / 1000).toFixed(1);
    svg.querySelector('.outages').setAttribute('d',
        outages().filter(([, to]) => to > start).map(([from, to]) => 'M' + x(from) + ' 0H' + x(to) + 'V100H' + x(from) + 'Z').join(''));
    svg.querySelector('.marks').setAttribute('d',
        events.filter(event => event.time > start).map(event => 'M' + x(event.time) + ' 0V7').join(''));
    svg.querySelector('.rule').setAttribute('d', pointedSeconds === null ? '' : 'M' + (SECONDS - pointedSeconds) + ' 0V100');
}

/** The sample that the numbers are of: the one pointed at, else the newest. */
function pointed() {
    const time = samples.at(-1).time - (pointedSeconds ?? 0) * 1000;
    return samples.reduce((best, sample) => Math.abs(sample.time - time) < Math.abs(best.time - time) ? sample : best);
}

const charts = {};

function makeCharts(names) {
    charts.rates = chart('first', 'second');
    charts.reads = element('output', {class: 'p50'});
    charts.writes = element('output', {class: 'p99'});
    byId('rates').replaceChildren(element('div', {class: 'rate'},
        element('p', {}, element('span', {}, 'Reads ', charts.reads), element('span', {}, 'Writes ', charts.writes)), charts.rates));
    charts.requests = REQUESTS.map(latencyChart);
    charts.requests.forEach(row => byId(row.name).append(row.numbers, row.plot));
    charts.stages = names.filter(name => name in STAGES).map(latencyChart);
    byId('stages').append(...charts.stages.map(row => {
        const [title, causes] = STAGES[row.name];
        return element('div', {}, element('h3', {}, title, element('small', {}, 'If slow, check: ' + causes)), row.numbers, row.plot);
    }));
}

function latencyChart(name) {
    const row = {name, chart: chart('first', 'second'), ticks: element('div', {class: 'ticks'}), p50: element('output'), p99: element('output')};
    row.numbers = element('p', {class: 'numbers'},
        element('span', {class: 'p50'}, row.p50, ' median'), element('span', {class: 'p99'}, row.p99, ' 99th percentile'));
    row.plot = element('div', {class: 'plot'}, row.ticks, row.chart,
        element('p', {class: 'axis'}, element('span', {}, '5 minutes ago'), element('span', {}, 'now')));
    return row;
}

function drawRates(now) {
    const highest = Math.max(10, ...samples.map(sample => Math.max(sample.reads.rate, sample.writes.rate)));
    const digit = 10 ** Math.floor(Math.log10(highest));
    const top = digit * [1, 2, 5, 10].find(step => step * digit >= highest);
    draw(charts.rates, 'first', samples.map(sample => sample.reads.rate / top));
    draw(charts.rates, 'second', samples.map(sample => sample.writes.rate / top));
    charts.rates.querySelector('.grid').setAttribute('d', 'M0 4H' + SECONDS + 'M0 50H' + SECONDS);
    drawMarks(charts.rates);
    byId('scale').textContent = 'scale: 0 to ' + whole.format(top);
    charts.reads.textContent = whole.format(now.reads.rate);
    charts.writes.textContent = whole.format(now.writes.rate);
}

/** All rows have the same scale, by powers of ten: what is slow stands high. */
function drawLatencies(rows, now) {
    const all = samples.flatMap(sample => rows.flatMap(row => [sample[row.name].p50, sample[row.name].p99]))
        .filter(micros => micros !== null).map(micros => Math.log10(micros || BELOW_MILLI));
    const low = Math.floor(Math.min(2, ...all));
    const high = Math.ceil(Math.max(4, ...all));
    const height = micros => micros === null ? null : (Math.log10(micros || BELOW_MILLI) - low) / (high - low);
    const ticks = Array.from({length: high - low + 1}, (_, i) => 10 ** (high - i));
    const grid = ticks.map(micros => 'M0 ' + (96 - 92 * height(micros)).toFixed(1) + 'H' + SECONDS).join('');
    for (const row of rows) {
        draw(row.chart, 'first', samples.map(sample => height(sample[row.name].p50)));
        draw(row.chart, 'second', samples.map(sample => height(sample[row.name].p99)));
        row.chart.querySelector('.grid').setAttribute('d', grid);
        row.ticks.replaceChildren(...ticks.map(micros => element('span', {}, latency(micros))));
        drawMarks(row.chart);
        row.p50.textContent = latency(now[row.name].p50);
        row.p99.textContent = latency(now[row.name].p99);
    }
}

function drawSamples() {
    if (samples.length > 0) {
        drawRates(pointed());
        drawLatencies(charts.requests, pointed());
        drawLatencies(charts.stages, pointed());
    }
}

/** A sample is the time, and for each name how often, p50 and p99. */
function takeSamples(names, fresh) {
    for (const [time, ...numbers] of fresh) {
        // The server's clock may have been set meanwhile.
        const millis = samples.length ? time - samples.at(-1).time : 1000;
        const seconds = Math.max(STEP_MILLIS_MIN, Math.min(millis, GAP_MILLIS)) / 1000;
        const sample = {time};
        names.forEach((name, i) => {
            const [count, p50, p99] = numbers.slice(3 * i, 3 * i + 3);
            sample[name] = {rate: count / seconds, p50, p99};
        });
        samples.push(sample);
    }
    samples = samples.filter(sample => sample.time > samples.at(-1).time - SECONDS * 1000);
    if (!charts.rates && names) {
        makeCharts(names);
    }
    drawSamples();
}

// --- events

function showOutage(nowMillis) {
    const last = events.findLast(event => event.pause_ms >= OUTAGE_MILLIS_MIN && event.time > nowMillis - SECONDS * 1000);
    byId('outage').textContent = last ? 'No write could commit for ' + latency(1000 * last.pause_ms) + ', until ' + clockTime(last.time) + '.' : '';
}

function takeEvents(answer) {
    const known = new Set(events.map(event => event.id));
    const byEventId = new Map([...events, ...answer.events].map(event => [event.id, event]));
    const changed = answer.events.some(event => !known.has(event.id))
        || events.some(event => byEventId.get(event.id).text !== event.text);
    const counts = {};
    events = [...byEventId.values()].sort((a, b) => a.time - b.time).reverse()
        .filter(event => (counts[event.kind] = (counts[event.kind] ?? 0) + 1) <= EVENTS_PER_KIND).reverse();
    reports = new Map(answer.servers.map(server => [server.id, server]));
    if (answer.missing.length === 0) { // a missing server may return with older events
        eventsSince = answer.time - EVENT_OVERLAP_MILLIS;
    }
    if (changed) {
        byId('events').replaceChildren(...events.map(eventItem).reverse());
    }
    byId('event-gaps').textContent = eventGaps(answer.servers, 0);
    showOutage(answer.time);
}

// --- asking

async function ask(path) {
    const response = await fetch(path, {signal: AbortSignal.timeout(ANSWER_MILLIS_MAX)});
    if (!response.ok) {
        throw new Error(path + ': ' + response.status);
    }
    return response.json();
}

async function look() {
    if (!document.hidden) {
        try {
            const status = await ask('page/status?after=' + (samples.at(-1)?.time ?? 0));
            document.body.classList.remove('old');
            ownId = status.id;
            showHealth(status);
            byId('who').textContent = location.host + (status.client_port > 0 ? ', client port ' + status.client_port : '')
                + (status.secure_client_port > 0 ? ', TLS client port ' + status.secure_client_port : '');
            showEnsemble(status);
            showRole(status.self);
            showMigration(status.migration);
            showFigures(status);
            showBusiest(status.top);
            takeSamples(status.measured, status.samples);
        } catch (failure) {
            console.warn(failure);
            showSilence();
        }
    }
    setTimeout(look, ASK_MILLIS);
}

/** Separate, because it waits for the other servers. */
async function lookAtEvents() {
    if (!document.hidden) {
        try {
            takeEvents(await ask('page/events?since=' + eventsSince));
        } catch (failure) {
            reports = new Map();
            byId('event-gaps').textContent = 'This list is out of date, because the server has not sent its events.';
        }
    }
    setTimeout(lookAtEvents, ASK_MILLIS);
}

look();
lookAtEvents();
