package org.lockstep.cli;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.zookeeper.ZooKeeperMain;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.cli.connect.Connector;
import org.lockstep.cli.connect.ZooKeeperClientTls;
import org.lockstep.cli.status.Ports;
import org.lockstep.server.config.ConfigException;
import org.lockstep.server.config.ConfigOutline;
import org.lockstep.server.tls.ServerStores;
import org.lockstep.server.tls.ToolTls;
import org.lockstep.zkfiles.ZooKeeperDataException;

/**
 * {@code lockstep cli} and {@code zkCli.sh}: ZooKeeper's shell, with the TLS settings and passwords of the other
 * commands. It takes no password from the environment, because existing scripts would silently gain the super user's
 * rights, and store its hash in {@code auth} ACLs. {@code zkCli.sh} does not turn to the trial ensemble.
 */
@NullMarked
public final class Shell extends ZooKeeperMain {
    private static final String DEFAULT_SERVER = "localhost:2181";
    private static final String SERVER = "-server";
    private static final String CLIENT_FILE = "-client-configuration";
    private static final String PASSWORD_FILE = "--password-file";
    private static final Set<String> WITH_VALUE = Set.of(SERVER, "-timeout", CLIENT_FILE, PASSWORD_FILE);
    private static final @Nullable String ALIAS = System.getProperty(Lockstep.ALIAS_PROPERTY);

    /** Static, because the superclass connects in its constructor. */
    private static @Nullable Setup setup;

    private record Setup(Connector connector, ZKClientConfig users, Optional<String> user) {}

    private Shell(List<String> arguments) throws IOException, InterruptedException {
        super(arguments.toArray(String[]::new));
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        try {
            Shell shell = new Shell(prepare(arguments));
            Method run = ZooKeeperMain.class.getDeclaredMethod("run"); // only main calls it, on an instance of its own
            run.setAccessible(true);
            run.invoke(shell);
        } catch (ConfigException | CommandFailure | ZooKeeperDataException e) {
            warn(String.valueOf(e.getMessage()));
            System.exit(1);
        } catch (ReflectiveOperationException e) {
            throw new IOException("ZooKeeper's shell failed", e);
        }
    }

    /** Sets {@link #setup}, and returns the arguments for ZooKeeper's shell. */
    private static List<String> prepare(String[] arguments) throws ConfigException {
        Map<String, String> options = new HashMap<>();
        List<String> passed = new ArrayList<>();
        int next = 0;
        while (next < arguments.length && arguments[next].startsWith("-")) {
            String option = arguments[next++];
            if (!WITH_VALUE.contains(option) || next == arguments.length) {
                passed.add(option);
                continue;
            }
            String value = arguments[next++];
            options.put(option, value);
            if (!option.equals(PASSWORD_FILE)) {
                passed.addAll(List.of(option, value));
            }
        }
        passed.addAll(List.of(arguments).subList(next, arguments.length));

        Path zooCfg = Target.file(null, Target.defaultDirectory());
        ToolTls tls = ToolTls.of(System.getenv(), ServerStores.of(zooCfg));
        if (!options.containsKey(SERVER)) {
            otherDefault(zooCfg, tls).ifPresent(server -> passed.addAll(0, List.of(SERVER, server)));
        }
        String passwordFile = options.get(PASSWORD_FILE);
        Optional<String> user =
                new Credentials(passwordFile == null ? null : Path.of(passwordFile)).anyUser(Map.of(), Shell::warn);
        setup = new Setup(new Connector(tls, Shell::warn), usersConfig(options.get(CLIENT_FILE)), user);
        return passed;
    }

    /** Scripts that write to a server at the default address must not be sent elsewhere. */
    private static Optional<String> otherDefault(Path zooCfg, ToolTls tls) {
        Optional<String> secure = secureAddress(zooCfg, tls);
        if (secure.isPresent() && tls.isRequired()) {
            return secure;
        }
        return secure.or(() -> ALIAS != null
                        ? Optional.empty()
                        : TrialEnsemble.configFile(Target.defaultDirectory())
                                .map(file -> Target.connectString(file, false)))
                .filter(other -> !Ports.isOpen(DEFAULT_SERVER));
    }

    private static Optional<String> secureAddress(Path zooCfg, ToolTls tls) {
        try {
            return ConfigOutline.read(zooCfg.toString())
                    .secureAddress()
                    .filter(address -> tls.isExpected())
                    .map(address -> Ports.reachable(address.host(), address.port()));
        } catch (ConfigException noServerHere) {
            return Optional.empty();
        }
    }

    private static ZKClientConfig usersConfig(@Nullable String file) {
        try {
            return file == null || !Files.exists(Path.of(file))
                    ? new ZKClientConfig()
                    : new ZKClientConfig(Path.of(file));
        } catch (org.apache.zookeeper.common.ConfigException theShellWillReportIt) {
            return new ZKClientConfig();
        }
    }

    /** Also runs for the shell's command {@code connect}. */
    @Override
    protected void connectToZK(String servers) throws InterruptedException, IOException {
        Setup now = Objects.requireNonNull(setup);
        Map<String, String> properties;
        try {
            properties = ZooKeeperClientTls.properties(
                    now.connector(), now.users(), servers, now.user().isPresent());
        } catch (ToolTls.Failure e) {
            if (zk == null) {
                throw new CommandFailure(1, e);
            }
            warn(e.getMessage() + "; staying with " + host);
            return;
        }
        Map<String, String> before = new HashMap<>();
        properties.forEach((key, value) -> before.put(key, System.setProperty(key, value)));
        try {
            super.connectToZK(servers);
        } finally {
            before.forEach((key, value) -> System.getProperties().compute(key, (same, set) -> value));
        }
        now.user().ifPresent(user -> zk.addAuthInfo("digest", user.getBytes(StandardCharsets.UTF_8)));
    }

    private static void warn(String message) {
        System.err.println(Objects.requireNonNullElse(ALIAS, "lockstep cli") + ": " + message);
    }
}
