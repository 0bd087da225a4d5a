'use strict';
// The ensemble's events, for the status page and for the end of a session.

/** With the date only if that is not today's. */
function clockTime(millis) {
    const time = new Date(millis);
    return time.toDateString() === new Date().toDateString() ? time.toLocaleTimeString() : time.toLocaleString();
}

function eventItem(event) {
    return element('li', {class: event.warning || event.pause_ms >= 1000 ? 'warn' : ''},
        element('time', {}, clockTime(event.time)), element('span', {class: 'dim'}, 'server ' + event.server),
        element('span', {}, event.text));
}

/** Says what the events after a time may lack. */
function eventGaps(servers, sinceMillis) {
    return servers.flatMap(server => !server.events_since ? ['Server ' + server.id + ' has not answered.'] : [
        ...(server.events_since > sinceMillis ? ['Server ' + server.id + ' reaches back to its start at ' + clockTime(server.events_since) + '.'] : []),
        ...Object.entries(server.events_dropped_until).filter(([, time]) => time >= sinceMillis)
            .map(([kind, time]) => 'Server ' + server.id + ' has dropped its ' + kind + ' events up to ' + clockTime(time) + '.'),
    ]).join(' ');
}
