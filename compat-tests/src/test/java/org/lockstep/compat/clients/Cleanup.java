package org.lockstep.compat.clients;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;

/** Closes what a test has opened, last first. */
public class Cleanup implements AfterEachCallback {
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** Remembers something to be closed after the running test. */
    public synchronized <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        closeAll();
    }

    /** Goes on after a failure, and reports them all. */
    public void closeAll() {
        List<Executable> steps = new ArrayList<>();
        while (!opened.isEmpty()) {
            // ZooKeeper's client sleeps for 100 ms when it closes, so neighboring clients close together.
            List<Callable<Void>> clients = new ArrayList<>();
            while (opened.peek() instanceof ZooKeeper || opened.peek() instanceof CuratorFramework) {
                clients.add(Concurrently.task(opened.pop()::close));
            }
            steps.add(clients.isEmpty() ? opened.pop()::close : () -> Concurrently.run(clients));
        }
        assertAll(steps);
    }
}
