/** Measures ClickHouse Keeper's protocol extensions. */
package org.lockstep.bench.clickhouse;
