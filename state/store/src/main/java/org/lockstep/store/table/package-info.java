/** Files that are written once and then only read: sorted tables, and files of large values. */
package org.lockstep.store.table;
