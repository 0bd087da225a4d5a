package org.lockstep.ensemble.sim;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.regex.Pattern;
import org.lockstep.ensemble.core.member.PlantedBug;

/** A second copy of the core and its simulator, with a bug compiled in. */
final class PlantedCore extends ClassLoader {
    /** Code to run in the copy. It is serialized to get there, so it can capture only numbers, strings and enums. */
    interface Task extends Runnable, Serializable {}

    /** A {@link Task} that takes a seed. */
    interface SeededScenario extends LongConsumer, Serializable {}

    private final Map<String, byte[]> edited;

    PlantedCore(List<SourceEdit> edits) {
        super(PlantedCore.class.getClassLoader());
        try {
            edited = SourceEdit.compile(edits);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The core's own {@code Invariants} are turned off, so that the simulator has to find the bug by itself. */
    static PlantedCore with(PlantedBug... bugs) {
        List<SourceEdit> edits = new ArrayList<>();
        List.of(bugs).forEach(bug -> edits.addAll(bug.edits()));
        if (!edits.isEmpty()) {
            edits.add(PlantedBug.edit("Invariants", "throw new", "new"));
        }
        return new PlantedCore(edits);
    }

    /** Runs {@code scenario} with the bug, and throws whatever it throws. */
    void run(Task scenario) {
        try {
            (edited.isEmpty() ? scenario : copy(scenario)).run();
        } catch (IOException | ClassNotFoundException e) {
            throw new AssertionError("cannot pass the scenario to the planted core", e);
        }
    }

    /** Asserts that the simulator reports a violation that contains this regular expression. */
    void assertFinds(String violation, Task scenario) {
        SimulationFailure failure = assertThrows(SimulationFailure.class, () -> run(scenario));
        assertTrue(Pattern.compile(violation).matcher(failure.getMessage()).find(), failure::getMessage);
    }

    /**
     * The same for one of the seeds from 1 to {@code seeds}, which another test must run without the bug.
     * The core's own checks count too. {@code -Dsim.hitRates=true} prints how many of the seeds find the bug.
     */
    void assertFinds(String violation, long seeds, SeededScenario scenario) {
        boolean countsHits = Boolean.getBoolean("sim.hitRates");
        Pattern expected = Pattern.compile(violation);
        List<String> others = new ArrayList<>();
        int hits = 0;
        for (long next = 1; next <= seeds && (hits == 0 || countsHits); next++) {
            long seed = next;
            try {
                run(() -> scenario.accept(seed));
            } catch (SimulationFailure | IllegalStateException e) {
                String message = e.getMessage().lines().findFirst().orElse("");
                if (expected.matcher(message).find()) {
                    hits++;
                } else {
                    others.add("seed " + seed + ": " + message);
                }
            }
        }
        if (countsHits) {
            System.out.println(hits + " of " + seeds + " seeds end in: " + violation);
        }
        assertTrue(
                hits > 0, () -> "none of " + seeds + " seeds ends in: " + violation + "\n" + String.join("\n", others));
    }

    void assertFinds(String violation, Scenario scenario, PlantedBug bug) {
        assertFinds(violation, scenario.seeds(), seed -> scenario.run(seed, bug));
    }

    private Runnable copy(Task scenario) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(scenario);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())) {
            @Override
            protected Class<?> resolveClass(ObjectStreamClass type) throws ClassNotFoundException {
                return Class.forName(type.getName(), false, PlantedCore.this);
            }
        }) {
            return (Runnable) in.readObject();
        }
    }

    /** {@link SimulationFailure} is shared, so that the caller can catch it. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("org.lockstep.ensemble.") || name.equals(SimulationFailure.class.getName())) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            if (known != null) {
                return known;
            }
            byte[] code = edited.containsKey(name) ? edited.get(name) : read(name);
            return defineClass(name, code, 0, code.length);
        }
    }

    private byte[] read(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
