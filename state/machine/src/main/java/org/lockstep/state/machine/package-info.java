/** {@code StateMachine}, the entry point that connects the other packages of this module. */
package org.lockstep.state.machine;
