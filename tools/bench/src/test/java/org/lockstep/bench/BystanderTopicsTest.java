package org.lockstep.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lockstep.bench.results.Table;

/** The topics in network namespaces, which need root. Only results that hold on a busy machine are checked. */
@Tag("slow")
@Tag("root")
@Tag("release")
class BystanderTopicsTest {
    @TempDir
    Path directory;

    /** A large write cannot commit until the sick server leaves the view. On a busy machine, it may time out. */
    @Test
    void droppedPacketsAreNoticed() throws Exception {
        String table = run("--only illnesses --rows large-packets --phases calm=0.2,ill=4");

        double views = cell(table, "`large-packets`", "Elections or view changes");
        assertTrue(views > 0 || cell(table, "`large-packets`", "Failed requests") > 0, table);
    }

    /** No write can commit while all links are cut. */
    @Test
    void blipStopsWritesButDisconnectsNobody() throws Exception {
        String table = run("--only incidents --rows short-blip-all --phases calm=0.2,incident=2");

        assertTrue(cell(table, "`short-blip-all`", "Longest write (ms)") >= 500, table);
        assertEquals(0, cell(table, "`short-blip-all`", "Disconnections"), table);
    }

    @Test
    void movedWatchesFireAndAbandonedSessionsExpire() throws Exception {
        String table = run("--only fleets --rows mass-expiry,watch-restore --phases calm=0.2 --scale 0.003");

        assertTrue(cell(table, "`mass-expiry`: from the last ping", "Lockstep") >= 9, table);
        assertTrue(cell(table, "`watch-restore`: time until", "Lockstep") > 0, table);
        assertEquals(0, cell(table, "`watch-restore`: watches that did not fire", "Lockstep"), table);
    }

    private String run(String arguments) throws Exception {
        return ShortComparison.run(directory, "--sides lockstep " + arguments).output();
    }

    private static double cell(String table, String title, String column) {
        List<String> cells = table.lines()
                .filter(line -> line.startsWith("| " + title))
                .map(Table::cells)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no row " + title + " in:\n" + table));
        String header =
                table.lines().filter(line -> line.startsWith("|")).findFirst().orElseThrow();
        return Double.parseDouble(cells.get(Table.cells(header).indexOf(column)).replace(",", ""));
    }
}
