/** Blocking streams and connections that import, export, backup and live migration share. */
package org.lockstep.zkfiles.io;
