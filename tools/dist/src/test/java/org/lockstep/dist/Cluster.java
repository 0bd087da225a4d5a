package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Acts out what Helm and Kubernetes do with one release: hooks, the StatefulSet controller with parallel pod
 * management, readiness probes and DNS. The name of a new pod keeps its old address, or none, for a while.
 */
final class Cluster {
    private static final String DOMAIN = ".test.svc.cluster.local";
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int POLL_MILLIS = 100;

    private final Path directory = Files.createTempDirectory(Path.of("/run"), "cluster");
    private final Duration dnsDelay;
    private final Map<Pod, Integer> failedProbes = new ConcurrentHashMap<>();
    private final Map<String, Map<String, String>> sources = new HashMap<>();
    private final NavigableMap<Integer, Pod> pods = new ConcurrentSkipListMap<>();
    private final List<Pod> allPods = new CopyOnWriteArrayList<>();
    private final Map<String, String> records = new HashMap<>();
    private final ScheduledExecutorService background = Executors.newScheduledThreadPool(2);
    private volatile List<Pod> ready = List.of();
    private volatile Node statefulSet;
    private volatile List<Node> services = List.of();

    /** Something that the test waits for. */
    interface Step {
        void await() throws Exception;
    }

    /** @param dnsDelay how late names resolve; if zero, they stay stale until a pod has no other way to join */
    Cluster(Duration dnsDelay) throws IOException {
        this.dnsDelay = dnsDelay;
        directory.toFile().setExecutable(true, false);
        background.scheduleWithFixedDelay(this::probe, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void probe() {
        List<Pod> before = ready;
        ready = pods.values().stream()
                .filter(pod -> passesProbe(pod) || before.contains(pod) && isForgiven(pod))
                .toList();
        if (!ready.equals(before)) {
            writeHosts();
        }
    }

    private boolean passesProbe(Pod pod) {
        boolean passes = pod.passes("readinessProbe");
        if (passes) {
            failedProbes.remove(pod);
        } else {
            failedProbes.merge(pod, 1, Integer::sum);
        }
        return passes;
    }

    /** Like Kubernetes, this keeps a running pod ready through a few seconds of failed probes. */
    private boolean isForgiven(Pod pod) {
        return pod.isAlive() && !pod.isTerminating() && failedProbes.getOrDefault(pod, 0) * POLL_MILLIS < 4000;
    }

    /** The endpoints of the clients' Service. */
    List<Pod> readyPods() {
        return ready.stream().filter(pod -> !pod.isTerminating()).toList();
    }

    String serviceName() {
        return statefulSet.text("metadata/name") + DOMAIN;
    }

    void createSecret(String name, Map<String, String> files) {
        sources.put(name, files);
    }

    void install(List<Node> manifests) throws Exception {
        apply(manifests);
        reconcile();
        publishAll();
        for (Pod pod : pods.values()) {
            awaitReady(pod);
        }
    }

    /** Runs Helm's hook, if there is one, and applies the objects. Returns false if the hook fails. */
    boolean beginUpgrade(List<Node> manifests) throws Exception {
        for (Node job : Node.allOfKind(manifests, "Job")) {
            if (!runHook(job)) {
                return false;
            }
        }
        apply(manifests);
        return true;
    }

    /** @param progress waits until clients have written again */
    void finishUpgrade(Step progress) throws Exception {
        await("the rolling update ends", () -> {
            boolean done = reconcile();
            if (dnsDelay.isZero() && pods.values().stream().noneMatch(this::resolves) && noPodIsBeingReplaced()) {
                progress.await();
                publishAll();
            }
            return done;
        });
        if (dnsDelay.isZero()) {
            publishAll();
        }
        for (Pod pod : pods.values()) {
            awaitReady(pod);
        }
        await("all names resolve", () -> pods.values().stream().allMatch(this::resolves));
    }

    private boolean noPodIsBeingReplaced() {
        return pods.headMap(replicas()).values().stream().noneMatch(Pod::isTerminating);
    }

    /**
     * One pass of the StatefulSet controller, without the feature gate MaxUnavailableStatefulSet. It creates and
     * removes pods without waiting. It then deletes the last outdated pod if all later ones are ready, whatever the
     * state of the earlier ones, and without asking the disruption budget. Returns whether nothing is left to do.
     */
    boolean reconcile() throws Exception {
        for (Map.Entry<Integer, Pod> entry : pods.entrySet()) {
            if (entry.getValue().isTerminating() && !entry.getValue().isAlive()) {
                pods.remove(entry.getKey()).releaseAddress();
            }
        }
        for (int ordinal = 0; ordinal < replicas(); ordinal++) {
            if (!pods.containsKey(ordinal)) {
                create(ordinal);
            }
        }
        pods.tailMap(replicas()).values().forEach(Pod::terminate);
        for (Pod pod : pods.headMap(replicas(), false).descendingMap().values()) {
            if (!pod.template.equals(statefulSet.at("spec/template"))) {
                pod.terminate();
            }
            if (!readyPods().contains(pod)) {
                return false;
            }
        }
        return pods.size() == replicas();
    }

    Pod pod(int ordinal) {
        return pods.get(ordinal);
    }

    /** Like 'kubectl delete pod'. The new pod has the newest template. */
    void replace(int ordinal) throws Exception {
        delete(pods.get(ordinal));
        create(ordinal);
        publish(pods.get(ordinal));
        awaitReady(pods.get(ordinal));
    }

    private int replicas() {
        return Integer.parseInt(statefulSet.text("spec/replicas"));
    }

    private void apply(List<Node> manifests) throws Exception {
        Node.allOfKind(manifests, "ConfigMap").forEach(map -> sources.put(map.text("metadata/name"), map.map("data")));
        for (Node secret : Node.allOfKind(manifests, "Secret")) {
            Map<String, String> files = secret.map("data");
            files.replaceAll((key, value) -> new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8));
            // With a cluster, the chart looks its Secret up and keeps it.
            sources.putIfAbsent(secret.text("metadata/name"), files);
        }
        Node next = Node.ofKind(manifests, "StatefulSet");
        assertEquals("Parallel", next.text("spec/podManagementPolicy"));
        for (String immutable : List.of("spec/selector", "spec/serviceName", "spec/volumeClaimTemplates")) {
            assertEquals((statefulSet == null ? next : statefulSet).at(immutable), next.at(immutable));
        }
        statefulSet = next;
        services = Node.allOfKind(manifests, "Service");
        writeHosts();
    }

    private boolean runHook(Node job) throws Exception {
        assertTrue(job.map("metadata/annotations").get("helm.sh/hook").contains("pre-upgrade"));
        Pod pod = new Pod(job.text("metadata/name"), job.at("spec/template"), directory);
        pod.setHosts(hosts(pod));
        pod.start(sources);
        allPods.add(pod);
        await(pod.name + " ends", () -> !pod.isAlive());
        pod.releaseAddress();
        return pod.exitCode() == 0;
    }

    private void create(int ordinal) throws Exception {
        Pod pod =
                new Pod(statefulSet.text("metadata/name") + "-" + ordinal, statefulSet.at("spec/template"), directory);
        pods.put(ordinal, pod);
        writeHosts();
        pod.start(sources);
        allPods.add(pod);
        if (!dnsDelay.isZero()) {
            background.schedule(() -> publish(pod), dnsDelay.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void delete(Pod pod) throws Exception {
        pod.terminate();
        await(pod.name + " stops", () -> !pod.isAlive());
        pod.releaseAddress();
    }

    private void awaitReady(Pod pod) throws Exception {
        await(pod.name + " is ready", () -> ready.contains(pod));
        await(pod.name + " is live", () -> pod.passes("startupProbe") && pod.passes("livenessProbe"));
    }

    private synchronized boolean resolves(Pod pod) {
        return !pod.isTerminating() && pod.ip.equals(records.get(pod.name));
    }

    private void publishAll() {
        pods.values().forEach(this::publish);
    }

    private synchronized void publish(Pod pod) {
        records.put(pod.name, pod.ip);
        writeHosts();
    }

    private synchronized void writeHosts() {
        try {
            for (Pod pod : pods.values()) {
                pod.setHosts(hosts(pod));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The names that this pod can resolve. A Service's name stands for its ready pods. */
    private synchronized String hosts(Pod pod) {
        // The kubelet writes a pod's own name to its hosts file.
        Map<String, String> visible = new HashMap<>(records);
        visible.put(pod.name, pod.ip);
        StringBuilder lines = new StringBuilder("10.42.0.1 kubernetes.default.svc\n");
        visible.forEach((name, ip) -> lines.append(record(ip, name + "." + statefulSet.text("spec/serviceName"))));
        for (Node service : services) {
            if (!service.at("spec/publishNotReadyAddresses").exists()) {
                readyPods().forEach(server -> lines.append(record(server.ip, service.text("metadata/name"))));
            }
        }
        return lines.toString();
    }

    private static String record(String ip, String name) {
        return ip + " " + name + DOMAIN + " " + name + "\n";
    }

    /** Fails at once if a server exits by itself. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.call()) {
            for (Pod pod : pods.values()) {
                assertTrue(pod.isAlive() || pod.isTerminating() || pod.hasCrashed(), pod.name + " has exited");
            }
            assertTrue(System.nanoTime() < deadline, "Timed out waiting until " + what);
            Thread.sleep(POLL_MILLIS / 5);
        }
    }

    void printLogs() throws IOException {
        for (Pod pod : allPods) {
            System.out.println("-- " + pod.name + " at " + pod.ip);
            pod.log().forEach(System.out::println);
        }
    }

    void uninstall() throws Exception {
        // The first pod is gone before the others' hooks run, so those would have to wait for it.
        delete(pods.firstEntry().getValue());
        pods.remove(pods.firstKey());
        pods.values().forEach(Pod::terminate);
        for (Pod pod : pods.values()) {
            delete(pod);
        }
        background.shutdownNow();
    }
}
