package org.lockstep.frontend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.lockstep.frontend.connection.BackgroundTasks;
import org.lockstep.state.Turn;

class WatchSettingTest {
    private final ArrayDeque<Runnable> loop = new ArrayDeque<>();
    private final ArrayDeque<Runnable> awaitingWhole = new ArrayDeque<>();

    @Test
    void oneAtATimeWaitsForTheEndOfASlotAndNoneIsForgotten() {
        WatchSetting setting = new WatchSetting(new BackgroundTasks(loop::add, () -> Turn.ENDLESS), awaitingWhole::add);
        List<Integer> set = new ArrayList<>();
        List.of(1, 2, 3).forEach(piece -> setting.execute(() -> set.add(piece)));
        for (int i = 0; i < 3; i++) {
            loop.poll().run();
            assertEquals(List.of(0, 1), List.of(loop.size(), awaitingWhole.size()));
            awaitingWhole.poll().run();
        }
        assertEquals(List.of(1, 2, 3), set);
    }

    @Test
    void clientsFinishInTurnUnlessOneHasVeryManyPieces() {
        WatchSetting setting = new WatchSetting(new BackgroundTasks(loop::add, () -> Turn.ENDLESS), Runnable::run);
        StringBuilder set = new StringBuilder();
        restore(setting, set, 'a', 3);
        restore(setting, set, 'b', WatchSetting.IN_A_ROW_MAX + 2);
        restore(setting, set, 'c', 3);
        loop.poll().run();
        assertEquals("aaa" + "b".repeat(WatchSetting.IN_A_ROW_MAX) + "cccbb", set.toString());
    }

    private static void restore(WatchSetting setting, StringBuilder set, char client, int pieces) {
        if (pieces > 0) {
            setting.execute(() -> restore(setting, set.append(client), client, pieces - 1));
        }
    }
}
