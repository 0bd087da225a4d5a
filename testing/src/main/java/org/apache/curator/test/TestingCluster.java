package org.apache.curator.test;

import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;
import org.lockstep.testing.LockstepEnsemble;

/** An ensemble in this process. The servers find ports and directories among themselves; only the client port is the specification's. */
public class TestingCluster implements Closeable {
    private final List<InstanceSpec> specs;
    private final LockstepEnsemble ensemble;

    public TestingCluster(int instanceQty) {
        this(Stream.generate(InstanceSpec::newInstanceSpec).limit(instanceQty).toArray(InstanceSpec[]::new));
    }

    public TestingCluster(InstanceSpec... specs) {
        this.specs = List.of(specs);
        ensemble = new LockstepEnsemble(this.specs.stream().map(InstanceSpec::getPort).toList(), TestingServer.settings(specs[0]));
    }

    public TestingCluster(Collection<InstanceSpec> specs) {
        this(specs.toArray(InstanceSpec[]::new));
    }

    public Collection<InstanceSpec> getInstances() {
        return specs;
    }

    public List<TestingZooKeeperServer> getServers() {
        return specs.stream().map(spec -> new TestingZooKeeperServer(ensemble, specs.indexOf(spec) + 1, spec)).toList();
    }

    public String getConnectString() {
        return specs.stream().map(InstanceSpec::getConnectString).collect(Collectors.joining(","));
    }

    /** The server that {@code client} is connected to; null when it is connected to none. */
    public InstanceSpec findConnectionInstance(ZooKeeper client) throws Exception {
        Method remoteAddress = ZooKeeper.class.getDeclaredMethod("testableRemoteSocketAddress");
        remoteAddress.setAccessible(true);
        return remoteAddress.invoke(client) instanceof InetSocketAddress address
                ? specs.stream().filter(spec -> spec.getPort() == address.getPort()).findFirst().orElse(null)
                : null;
    }

    /** Returns when every server serves. */
    public void start() throws Exception {
        ensemble.startAll();
    }

    /** Ends every server; data stays. */
    public void stop() throws IOException {
        IntStream.rangeClosed(1, specs.size()).forEach(ensemble::kill);
    }

    /** Ends one server without a word to the others; false when there is no such instance. */
    public boolean killServer(InstanceSpec instance) throws Exception {
        int id = specs.indexOf(instance) + 1;
        if (id > 0) {
            ensemble.kill(id);
        }
        return id > 0;
    }

    /** Ends one server and starts it again; false when there is no such instance. */
    public boolean restartServer(InstanceSpec instance) throws Exception {
        boolean known = killServer(instance);
        if (known) {
            ensemble.restart(specs.indexOf(instance) + 1);
        }
        return known;
    }

    @Override
    public void close() throws IOException {
        ensemble.close();
        for (InstanceSpec spec : specs) {
            TestingServer.cleanUp(spec);
        }
    }
}
