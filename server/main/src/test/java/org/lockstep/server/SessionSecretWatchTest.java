package org.lockstep.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.fsync.FsyncPolicy;

/** The documented steps raise no alarm, and a skipped or botched step does. */
@NullMarked
class SessionSecretWatchTest {
    private static String problems(Map<String, String> first, Map<String, String> second) {
        SharedSettings wanted = SharedSettings.of(SharedSettings.LEVEL_MIN, FsyncPolicy.DURABLE);
        return String.join(
                "; ",
                SessionSecretWatch.problems(
                        List.of(1, 2),
                        id -> new ServerSettings(wanted, ServerSettings.Activation.READY, id == 1 ? first : second)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            accepted       | accepted aa    | ''
            accepted aa    | given aa       | ''
            given aa       | required aa    | ''
            required aa    | required aa bb | ''
            required aa bb | required bb aa | ''
            required bb aa | required bb    | ''
            accepted aa    | accepted bb    | servers 1 and 2 use different session secrets
            required aa bb | required aa cc | servers 1 and 2 use different session secrets
            accepted       | given aa       | server 1 refuses the session passwords that server 2 issues
            accepted aa    | required aa    | server 2 refuses the session passwords that server 1 issues
            required aa    | required bb aa | server 1 refuses the session passwords that server 2 issues
            required aa bb | required bb    | server 2 refuses the session passwords that server 1 issues
            """)
    void comparesTheSecretsInUseAndThoseOfTheNextStart(String before, String after, String problem) {
        Map<String, String> unchanged = Map.of(SessionSecretWatch.IN_USE, before);
        assertEquals(problem, problems(unchanged, Map.of(SessionSecretWatch.IN_USE, after)));
        assertEquals(
                problem.isEmpty()
                        ? ""
                        : "after a restart, the session secret of server 2 would not match the one in use",
                problems(
                        unchanged, Map.of(SessionSecretWatch.IN_USE, before, SessionSecretWatch.AFTER_RESTART, after)));
        assertEquals("", problems(unchanged, Map.of()), "an older release");
    }
}
