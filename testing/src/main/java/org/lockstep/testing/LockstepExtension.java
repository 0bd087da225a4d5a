package org.lockstep.testing;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Gives tests of JUnit 5 a server, or an ensemble of three, by a parameter of that type:
 *
 * <pre>{@code
 * @ExtendWith(LockstepExtension.class)
 * class LockTest {
 *     @Test
 *     void oneHolder(LockstepServer server) { ... }
 * }
 * }</pre>
 *
 * It is for that test alone, unless {@code @BeforeAll} has such a parameter, too: then all tests of the class share it. It is closed
 * when its test or class is over. Needs JUnit 5.13 or later.
 */
public final class LockstepExtension implements ParameterResolver {
    private static final int ENSEMBLE_SIZE = 3;

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == LockstepServer.class || type == LockstepEnsemble.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        // JUnit closes what is in a store when the context ends.
        ExtensionContext.Store store = context.getStore(Namespace.create(LockstepExtension.class));
        if (parameter.getParameter().getType() == LockstepServer.class) {
            return store.getOrComputeIfAbsent(LockstepServer.class, type -> LockstepServer.start(), LockstepServer.class);
        }
        return store.getOrComputeIfAbsent(LockstepEnsemble.class, type -> LockstepEnsemble.start(ENSEMBLE_SIZE),
                LockstepEnsemble.class);
    }
}
