package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * Runs on a scratch machine (cluster.sh), with the manifests that {@link HelmChartTest} has rendered. The arguments are
 * the DNS delay in seconds and the names of the scenarios.
 */
final class ChartScenarios {
    private final Cluster cluster;
    private Clients clients;

    private ChartScenarios(Cluster cluster) {
        this.cluster = cluster;
    }

    public static void main(String[] arguments) throws Exception {
        // Otherwise the threads of the cluster and the clients would keep a failed run alive.
        Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Duration dnsDelay = Duration.ofSeconds(Long.parseLong(arguments[0]));
        for (String scenario : arguments[1].split(",")) {
            new ChartScenarios(new Cluster(dnsDelay)).run(scenario);
        }
        System.exit(0);
    }

    private void run(String scenario) throws Exception {
        try {
            switch (scenario) {
                case "scaling" -> scaling();
                case "rolling" -> rollingUpdateWithTls();
                case "manifest" -> plainManifest();
                default -> throw new IllegalArgumentException("unknown scenario " + scenario);
            }
            clients.close();
            cluster.uninstall();
        } finally {
            cluster.printLogs();
        }
        System.out.println("passed: " + scenario);
    }

    private void scaling() throws Exception {
        install("one", "client", new ZKClientConfig());
        for (String step : List.of("three", "five", "three", "one")) {
            upgrade(step);
        }
    }

    private void rollingUpdateWithTls() throws Exception {
        Map<String, String> first = certificate("first");
        cluster.createSecret("certificate", first);
        install("released", "client-tls", tlsClient(first));
        crashFirstPod();
        assertFalse(cluster.beginUpgrade(manifests("tls")), "These pods would stop at once");
        cluster.replace(0);
        upgrade("tls");
        upgradeWhileAPodIsDown("tls-changed");
        upgrade("tls-one");

        Pod pod = cluster.readyPods().get(0);
        Node endpoint = Node.ofKind(manifests("tls-one"), "ServiceMonitor").at("spec/endpoints/0");
        assertTrue(pod.get(endpoint.text("port"), endpoint.text("path"))
                .orElseThrow()
                .contains("lockstep_serving 1"));

        Map<String, String> renewed = certificate("renewed");
        pod.update("tls", renewed);
        cluster.await(
                "the key store is renewed",
                () -> Files.readString(pod.volume("conf").resolve("keystore.pem"))
                        .equals(renewed.get("tls.key") + renewed.get("tls.crt")));
    }

    private void plainManifest() throws Exception {
        install("lockstep", "client", new ZKClientConfig());
        upgradeWhileAPodIsDown("lockstep-changed");
    }

    private void crashFirstPod() throws Exception {
        cluster.pod(0).crash();
        cluster.await("the first pod is not ready", () -> !cluster.readyPods().contains(cluster.pod(0)));
        clients.awaitProgress();
        cluster.await("two pods are ready", () -> cluster.readyPods().size() == 2);
    }

    private void upgradeWhileAPodIsDown(String name) throws Exception {
        crashFirstPod();
        assertTrue(cluster.beginUpgrade(manifests(name)));
        cluster.reconcile();
        Pod last = cluster.pod(2);
        assertTrue(last.isTerminating());
        cluster.await(
                "the last pod waits or stops",
                () -> !last.isAlive() || last.log().stream().anyMatch(line -> line.startsWith("preStop: waiting")));
        assertTrue(last.isAlive(), "The update has taken the quorum");
        clients.awaitProgress();
        assertFalse(cluster.reconcile());
        assertTrue(last.isAlive() && !cluster.pod(1).isTerminating());
        cluster.replace(0);
        finishUpgrade(name);
    }

    private void install(String name, String portName, ZKClientConfig config) throws Exception {
        cluster.install(manifests(name));
        clients = new Clients(cluster, portName, config);
    }

    private void upgrade(String name) throws Exception {
        assertTrue(cluster.beginUpgrade(manifests(name)), "The hook has failed");
        finishUpgrade(name);
    }

    private void finishUpgrade(String name) throws Exception {
        int replicas =
                Integer.parseInt(Node.ofKind(manifests(name), "StatefulSet").text("spec/replicas"));
        long began = System.nanoTime();
        cluster.finishUpgrade(clients::awaitProgress);
        cluster.await("there are " + replicas + " members", () -> clients.members() == replicas);
        cluster.await("all pods are ready", () -> cluster.readyPods().size() == replicas);
        clients.awaitProgress();
        long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
        System.out.println("upgrade to " + name + " took " + seconds + " s; " + clients.takeGaps());
    }

    private static List<Node> manifests(String name) throws IOException {
        return Node.parse(Files.readString(Path.of("/tmp/given", name + ".yaml")));
    }

    private static Map<String, String> certificate(String name) throws IOException {
        Map<String, String> files = new HashMap<>();
        for (String file : List.of("tls.key", "tls.crt", "ca.crt")) {
            files.put(file, Files.readString(Path.of("/tmp/tls", name, file)));
        }
        return files;
    }

    private static ZKClientConfig tlsClient(Map<String, String> files) throws IOException {
        Path keyStore = Files.writeString(Path.of("/tmp/client.pem"), files.get("tls.key") + files.get("tls.crt"));
        Path trustStore = Files.writeString(Path.of("/tmp/trusted.pem"), files.get("ca.crt"));
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty("zookeeper.client.secure", "true");
        config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        config.setProperty("zookeeper.ssl.keyStore.location", keyStore.toString());
        config.setProperty("zookeeper.ssl.trustStore.location", trustStore.toString());
        return config;
    }
}
