package org.lockstep.replica.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import org.lockstep.ensemble.sim.SourceEdit;

/**
 * A planted bug that the first run of one scenario exposes. The test class runs that scenario without the bug too.
 *
 * @param scenario a constant of an enum that is the first parameter of the script's {@code run(scenario, number)}
 */
record ScriptedFault(Class<?> script, Enum<?> scenario, String violation, List<SourceEdit> edits) {
    /** @param source a class below {@code org.lockstep}, such as {@code frontend/session/Sessions} */
    static List<SourceEdit> edit(String source, String original, String faulty) {
        String[] parts = source.split("/", 2);
        Path sources = parts[0].equals("wire")
                ? Path.of("../wire-compat/src/main/java/org/lockstep/wire")
                : SourceEdit.sourcesOf(parts[0]);
        return List.of(new SourceEdit(sources.resolve(parts[1] + ".java"), original, faulty));
    }

    void assertDetected() throws Exception {
        assertDetectedInRun(1);
    }

    void assertDetectedInRun(long number) throws Exception {
        ClassLoader withFault = new BrokenReplica(edits);
        Class<?> scenarios = withFault.loadClass(scenario.getDeclaringClass().getName());
        Method run = withFault.loadClass(script.getName()).getDeclaredMethod("run", scenarios, long.class);
        run.setAccessible(true);
        Object same = scenarios.getEnumConstants()[scenario.ordinal()];
        Throwable failure = assertThrows(InvocationTargetException.class, () -> run.invoke(null, same, number))
                .getCause();
        assertEquals(SimulationFailure.class.getName(), failure.getClass().getName(), failure::toString);
        assertTrue(failure.getMessage().contains(violation), failure.getMessage());
    }
}
