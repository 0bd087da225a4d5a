'use strict';
// Whatever clients have made (paths, data, names) comes into the pages as text: element() takes no markup.

const byId = id => document.getElementById(id);

/** Format characters are invisible or reorder the text around them, so that one name could pass for another. */
const visible = text => text.replace(/\p{Cf}/gu, '\ufffd');

function element(name, attributes = {}, ...children) {
    const made = document.createElement(name);
    for (const [key, value] of Object.entries(attributes)) {
        made.setAttribute(key, value);
    }
    made.append(...children.map(child => typeof child === 'string' ? visible(child) : child));
    return made;
}

/** What follows the # in the page's address. If it was mistyped, it is taken as it is. */
function addressedText() {
    const hash = location.hash.slice(1);
    try {
        return decodeURI(hash);
    } catch {
        return hash;
    }
}
