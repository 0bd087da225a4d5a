'use strict';

/** Kept as long as the page is open, and nowhere else. */
let authorization = null;

async function request(url, parameters) {
    if (authorization && !isSecureContext) { // the server may require HTTPS for a password
        const transport = await fetch('transport');
        if (!transport.ok) {
            throw new Error((await transport.json()).error);
        }
    }
    const headers = authorization ? {Authorization: authorization} : {};
    const response = await fetch(url + '?' + new URLSearchParams(parameters), {headers});
    const answer = await response.json();
    if (!response.ok) {
        throw new Error(answer.error);
    }
    return answer;
}

/** Takes the header's form. The listener gets 'as USER' or 'anonymously'. */
function onSignIn(listener) {
    byId('sign').addEventListener('submit', event => {
        event.preventDefault();
        const user = byId('user').value;
        const proof = new TextEncoder().encode(user + ':' + byId('password').value);
        authorization = user ? 'Basic ' + btoa(String.fromCharCode(...proof)) : null;
        byId('password').value = '';
        listener(user ? 'as ' + user : 'anonymously');
    });
}
