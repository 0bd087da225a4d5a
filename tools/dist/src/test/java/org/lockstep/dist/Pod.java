package org.lockstep.dist;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the container of a pod template on a scratch machine: its command, variables, volumes and user. Every pod gets a
 * new address, a network namespace and a hosts file.
 */
final class Pod {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\((\\w+)\\)");
    private static final int PROBE_MILLIS = 5000;
    private static int created;

    final String name;
    final Node template;
    final String ip;
    private final String link;
    private final Node container;
    private final Path directory;
    private volatile Process process;
    private volatile boolean terminating;
    private volatile boolean crashed;
    private Map<String, String> variables;

    Pod(String name, Node template, Path parent) throws IOException {
        this.name = name;
        this.template = template;
        created++;
        ip = "10.42.1." + created;
        link = "pod" + created;
        container = template.at("spec/containers/0");
        directory = Files.createDirectories(parent.resolve(link));
    }

    /** @param sources the files of each ConfigMap and Secret, by its name */
    void start(Map<String, Map<String, String>> sources) throws Exception {
        shell("""
                ip netns add $1
                ip link add $1 type veth peer name eth0 netns $1
                ip link set $1 up
                ip route add $2 dev $1
                nsenter --net=/run/netns/$1 sh -ec "ip link set lo up; ip link set eth0 up; ip address add $2 dev eth0
                    ip route add default via 10.42.0.1 dev eth0 onlink"
                """, link, ip);
        List<String> command = new ArrayList<>(List.of("nsenter", "--net=/run/netns/" + link));
        command.addAll(List.of("unshare", "--pid", "--fork", "--mount-proc", "--uts"));
        command.addAll(List.of("sh", "-ec", "hostname $0; exec /tmp/given/container.sh \"$@\"", name));
        command.add(template.text("spec/securityContext/runAsUser"));
        command.add(template.text("spec/securityContext/runAsGroup"));
        for (Node mount : container.list("volumeMounts")) {
            String mode = mount.at("readOnly").exists() ? "ro" : "rw";
            command.add(prepareVolume(mount, sources) + ":" + mount.text("mountPath") + ":" + mode);
        }
        command.add(directory + ":/run/pod:ro");
        command.add("--");
        ProcessBuilder builder = new ProcessBuilder();
        variables = builder.environment();
        setVariables();
        container.list("command").forEach(word -> command.add(expand(word.text(), variables)));
        container.list("args").forEach(word -> command.add(expand(word.text(), variables)));
        // The container's user may open its standard output again.
        File log = Files.createFile(directory.resolve("log")).toFile();
        log.setWritable(true, false);
        process = builder.command(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                .start();
    }

    private void setVariables() throws IOException {
        variables.clear();
        for (String line : Files.readAllLines(Path.of("/run/image.env"))) {
            variables.put(line.split("=", 2)[0], line.split("=", 2)[1]);
        }
        variables.put("HOSTNAME", name);
        variables.put(
                "JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + directory.resolve("hosts"));
        container.list("env").forEach(each -> variables.put(each.text("name"), expand(each.text("value"), variables)));
    }

    /** Kubernetes replaces $(NAME) if it knows the variable, and $$ by $. */
    private static String expand(String text, Map<String, String> variables) {
        return REFERENCE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) == null ? "$" : variables.getOrDefault(found.group(1), found.group())));
    }

    /** As the kubelet does, gives the volume to root and the pod's fsGroup. A claim outlives its pod. */
    private Path prepareVolume(Node mount, Map<String, Map<String, String>> sources) throws Exception {
        String volumeName = mount.text("name");
        Node volume = template.named("spec/volumes", volumeName);
        Path path = volume.exists() ? volume(volumeName) : directory.resolveSibling(volumeName + "-" + name);
        if (mount.at("subPath").exists()) {
            path = path.resolve(mount.text("subPath"));
        }
        Files.createDirectories(path);
        shell("chgrp $2 $1; chmod 2770 $1", path.toString(), template.text("spec/securityContext/fsGroup"));
        boolean isSecret = volume.at("secret").exists();
        if (isSecret || volume.at("configMap").exists()) {
            Node source = volume.at(isSecret ? "secret" : "configMap");
            String sourceName = source.text(isSecret ? "secretName" : "name");
            if (!sources.containsKey(sourceName) && !source.at("optional").exists()) {
                throw new AssertionError(name + " needs " + sourceName + ", which does not exist");
            }
            update(volumeName, sources.getOrDefault(sourceName, Map.of()));
        }
        return path;
    }

    Path volume(String volumeName) {
        return directory.resolve(volumeName);
    }

    /** Writes the files of a ConfigMap or Secret. */
    void update(String volumeName, Map<String, String> files) throws Exception {
        Node given = template.named("spec/volumes", volumeName).at("secret/defaultMode");
        String mode = given.exists() ? Integer.toOctalString((Integer) given.value()) : "644";
        for (Map.Entry<String, String> file : files.entrySet()) {
            Path path = volume(volumeName).resolve(file.getKey());
            replace(path, file.getValue());
            shell("chmod $2 $1", path.toString(), mode);
        }
    }

    void setHosts(String records) throws IOException {
        replace(directory.resolve("hosts"), "127.0.0.1 localhost\n" + ip + " " + name + "\n" + records);
    }

    private static void replace(Path file, String text) throws IOException {
        Path draft = Files.writeString(file.resolveSibling("draft"), text);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Whether the probe with this name, such as readinessProbe, succeeds. A terminating pod is never ready. */
    boolean passes(String probe) {
        Node request = container.at(probe + "/httpGet");
        return process != null
                && !terminating
                && get(request.text("port"), request.text("path")).isPresent();
    }

    int port(String portName) {
        return Integer.parseInt(container.named("ports", portName).text("containerPort"));
    }

    /** The body of the response if its status is 200. */
    Optional<String> get(String portName, String path) {
        try {
            URI uri = URI.create("http://" + ip + ":" + port(portName) + path);
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(PROBE_MILLIS);
            connection.setReadTimeout(PROBE_MILLIS);
            try (var body = connection.getInputStream()) {
                return Optional.of(new String(body.readAllBytes(), StandardCharsets.UTF_8));
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    boolean isTerminating() {
        return terminating;
    }

    int exitCode() {
        return process.exitValue();
    }

    boolean hasCrashed() {
        return crashed;
    }

    /** Kills the container, which then stays down. */
    void crash() throws InterruptedException {
        crashed = true;
        process.children().forEach(ProcessHandle::destroyForcibly);
        process.waitFor();
    }

    /** Returns at once. As the kubelet does, runs the preStop hook within the grace period, and then sends SIGTERM. */
    void terminate() {
        if (!terminating) {
            terminating = true;
            process.children().forEach(first -> new Thread(() -> stop(first)).start());
        }
    }

    private void stop(ProcessHandle first) {
        List<Node> hook = container.list("lifecycle/preStop/exec/command");
        try {
            if (!hook.isEmpty()) {
                long grace = Long.parseLong(template.text("spec/terminationGracePeriodSeconds"));
                exec(first, hook).waitFor(grace, TimeUnit.SECONDS);
            }
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("Cannot run the preStop hook of " + name, e);
        } finally {
            first.destroy();
        }
    }

    private Process exec(ProcessHandle first, List<Node> words) throws IOException {
        List<String> command = new ArrayList<>(List.of("nsenter", "--target=" + first.pid()));
        command.addAll(List.of("--mount", "--net", "--pid", "--uts", "--root", "--wd"));
        command.add("--setuid=" + template.text("spec/securityContext/runAsUser"));
        command.add("--setgid=" + template.text("spec/securityContext/runAsGroup"));
        words.forEach(word -> command.add(word.text()));
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().clear();
        builder.environment().putAll(variables);
        return builder.start();
    }

    /** From now on, packets for its address vanish. */
    void releaseAddress() throws Exception {
        shell("ip link delete $1; ip netns delete $1", link);
    }

    List<String> log() throws IOException {
        return Files.readAllLines(directory.resolve("log"));
    }

    private static void shell(String script, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", "-ec", script, "sh"));
        command.addAll(List.of(arguments));
        if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
            throw new AssertionError("failed: " + command);
        }
    }
}
