/** Files, locks and checks: what the order and the znodes both stand on. Knows neither of them. */
package org.lockstep.files;
