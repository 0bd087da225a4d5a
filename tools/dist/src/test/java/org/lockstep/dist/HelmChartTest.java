package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The Helm chart, rendered by the helm on the PATH. kubernetes.sh installs it. */
@Tag("slow")
class HelmChartTest {
    private static final String CHART = Build.DIST.resolve("src/helm/lockstep").toString();
    private static final Path MANIFEST = Build.DIST.resolve("src/kubernetes/lockstep.yaml");
    private static final String TLS =
            "tls: {enabled: true, existingSecret: certificate}, metrics: {serviceMonitor: {enabled: true}}";
    private static final String NAMED = "fullnameOverride: zookeeper, networkPolicy: {enabled: true}";
    private static final Map<String, String> NAMED_LABELS =
            Map.of("app.kubernetes.io/name", "zookeeper", "app.kubernetes.io/instance", "zk");
    private static final String POD = "spec/template/spec/";
    private static final String CONTAINER = POD + "containers/0/";

    @TempDir
    Path directory;

    @Test
    void everyValueRendersToValidObjects() throws Exception {
        Commands.succeed(List.of("helm", "lint", "--strict", CHART));
        String text = render("""
                replicas: 5, heapMegabytes: 4000, jvmFlags: ['-Da=$(b)'], clusterDomain: example.org,
                image: {repository: example.org/lockstep, tag: '7', pullPolicy: Always, pullSecrets: [pull]},
                storage: {size: 1Ti, className: fast}, resources: {limits: {memory: 8Gi}},
                config: {jute.maxbuffer: 10000000, admin.forceHttps: true, superUser: 'a b: "c" #$(d)'},
                superUser: {existingSecret: mine}, disruptionBudget: {maxUnavailable: 2},
                terminationGracePeriodSeconds: 1000000, service: {trafficDistribution: PreferClose},
                tls: {enabled: true, existingSecret: certificate, clientAuth: want, allowPlaintext: true},
                metrics: {serviceMonitor: {enabled: true, interval: 1m, labels: {release: prometheus}}},
                podSecurityContext: {runAsUser: null}, nodeSelector: {disk: ssd}, tolerations: [{operator: Exists}],
                affinity: {nodeAffinity: {}}, priorityClassName: high, podAnnotations: {a: b},
                extraEnv: [{name: A, value: b}], podLabels: {team: "1"}, serviceAccountName: servers,
                shrinkJob: {podAnnotations: {inject: "false"}, podLabels: {team: "2"}, serviceAccountName: hooks},
                networkPolicy: {enabled: true, metricsFrom: [{podSelector: {}}], adminFrom: [{podSelector: {}}]},
                extraVolumes: [{name: jaas, secret: {secretName: s}}], extraVolumeMounts: [{name: jaas, mountPath: /j}],
                topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]
                """);
        assertEquals(
                List.of(
                        "ConfigMap",
                        "Job",
                        "NetworkPolicy",
                        "PodDisruptionBudget",
                        "Service",
                        "Service",
                        "Service",
                        "ServiceMonitor",
                        "StatefulSet"),
                KubernetesSchema.check(text).stream().sorted().toList());
        for (String field : List.of(" interval:", " activeDeadlineSeconds:", " storageClassName:")) {
            assertThrows(IllegalArgumentException.class, () -> KubernetesSchema.check(text.replace(field, " typo:")));
        }

        List<Node> objects = Node.parse(text);
        Node set = Node.ofKind(objects, "StatefulSet");
        assertEquals("example.org/lockstep:7", set.text(CONTAINER + "image"));
        assertEquals("PreferClose", Node.ofKind(objects, "Service").text("spec/trafficDistribution"));
        assertEquals("8Gi", set.text(CONTAINER + "resources/limits/memory"));
        assertEquals("1Ti", set.text("spec/volumeClaimTemplates/0/spec/resources/requests/storage"));
        assertEquals("HTTPS", set.text(CONTAINER + "readinessProbe/httpGet/scheme"));
        assertTrue(set.text(CONTAINER + "lifecycle/preStop/exec/command/2").contains("stoppable.sh https zk-"));
        assertEquals("1000000", set.text(POD + "terminationGracePeriodSeconds"));
        assertFalse(set.at(POD + "securityContext/runAsUser").exists());
        assertEquals("b", set.named(CONTAINER + "env", "A").text("value"));
        assertEquals("s", set.named(POD + "volumes", "jaas").text("secret/secretName"));
        assertEquals("/j", set.named(CONTAINER + "volumeMounts", "jaas").text("mountPath"));
        assertEquals("false", Node.ofKind(objects, "Job").text("spec/template/metadata/annotations/inject"));
        assertEquals("1", set.text("spec/template/metadata/labels/team"));
        assertEquals("servers", set.text(POD + "serviceAccountName"));
        assertEquals("2", Node.ofKind(objects, "Job").text("spec/template/metadata/labels/team"));
        assertEquals("hooks", Node.ofKind(objects, "Job").text(POD + "serviceAccountName"));
        assertTrue(set.named(CONTAINER + "env", "SERVER_JVMFLAGS").text("value").endsWith(" -Da=$$(b)"));
        List<String> config =
                Node.ofKind(objects, "ConfigMap").text("data/zoo.cfg").lines().toList();
        assertTrue(
                config.containsAll(List.of(
                        "jute.maxbuffer=10000000",
                        "superUser=a b: \"c\" #$(d)",
                        "clientPort=2181",
                        "ssl.clientAuth=want",
                        "server.5=zk-lockstep-4.zk-lockstep-servers.test.svc.example.org:2888:3888")),
                config.toString());
    }

    @Test
    void selectorsMatchOnlyWhatTheyShould() throws Exception {
        List<Node> objects = Node.parse(render(TLS));
        Map<String, String> server = Node.ofKind(objects, "StatefulSet").map("spec/template/metadata/labels");
        Map<String, String> hook = Node.ofKind(objects, "Job").map("spec/template/metadata/labels");
        List<Node> services = Node.allOfKind(objects, "Service");
        for (Map<String, String> selector : List.of(
                services.get(0).map("spec/selector"),
                services.get(1).map("spec/selector"),
                services.get(2).map("spec/selector"),
                Node.ofKind(objects, "StatefulSet").map("spec/selector/matchLabels"),
                Node.ofKind(objects, "PodDisruptionBudget").map("spec/selector/matchLabels"))) {
            assertTrue(selects(selector, server) && !selects(selector, hook), selector.toString());
        }
        assertEquals(List.of("7000"), scrapedPorts(objects));
    }

    private static List<String> scrapedPorts(List<Node> objects) {
        Node monitor = Node.ofKind(objects, "ServiceMonitor");
        Node oneOf = monitor.at("spec/selector/matchExpressions/0");
        return Node.allOfKind(objects, "Service").stream()
                .filter(service -> selects(monitor.map("spec/selector/matchLabels"), service.map("metadata/labels")))
                .filter(service -> oneOf.list("values")
                        .contains(new Node(service.map("metadata/labels").get(oneOf.text("key")))))
                .map(service -> service.named("spec/ports", monitor.text("spec/endpoints/0/port"))
                        .text("port"))
                .sorted()
                .toList();
    }

    @Test
    void theBackupReachesEveryServerButIsNotTakenForOne() throws Exception {
        String text = render(TLS + """
                , replicas: 2, config: {admin.forceHttps: true},
                networkPolicy: {enabled: true, clientsFrom: [{podSelector: {matchLabels: {app: kafka}}}]},
                backup: {enabled: true, rotate: 6h, keep: 3, storage: {size: 1Ti, className: slow},
                  podLabels: {a: b}, podAnnotations: {c: d}, extraEnv: [{name: A, value: b}],
                  extraVolumes: [{name: e, emptyDir: {}}], extraVolumeMounts: [{name: e, mountPath: /e}]}
                """);
        KubernetesSchema.check(text);
        List<Node> objects = Node.parse(text);
        Node backup = Node.ofKind(objects, "Deployment");
        String server = "https://zk-lockstep-%d.zk-lockstep-servers.test.svc.cluster.local:8080";
        assertEquals(
                List.of(
                        "--follow",
                        "--server=" + server.formatted(0) + "," + server.formatted(1),
                        "--to=/backups",
                        "--rotate=6h",
                        "--keep=3",
                        "--metrics=0.0.0.0:7001"),
                backup.list(CONTAINER + "args").stream().map(Node::text).toList());
        Map<String, String> labels = backup.map("spec/template/metadata/labels");
        assertEquals(List.of("2181", "2281", "8080", "7000"), openPorts(Node.ofKind(objects, "NetworkPolicy"), labels));
        assertEquals(
                List.of("zk-lockstep-backup"),
                names(Node.allOfKind(objects, "Service").stream()
                        .filter(service -> selects(service.map("spec/selector"), labels))));
        assertEquals(List.of("7000", "7001"), scrapedPorts(objects));
        Node claim = Node.ofKind(objects, "PersistentVolumeClaim");
        assertEquals("1Ti", claim.text("spec/resources/requests/storage"));
        assertEquals("slow", claim.text("spec/storageClassName"));
    }

    @Test
    void theBackupUsesHttpsIfClientsNeedTls() throws Exception {
        String values = "superUser: {existingSecret: mine}, backup: {enabled: true},"
                + " tls: {enabled: true, existingSecret: keys, allowPlaintext: %s}";
        assertTrue(render(values.formatted(false)).contains("--server=https://"));
        assertTrue(render(values.formatted(true)).contains("--server=http://"));
    }

    /** Kubernetes before 1.34 ignores {@code minReadySeconds} in this StatefulSet's updates. */
    @Test
    void theServersPauseForTheBackupBeforeTheyStop() throws Exception {
        String values = "superUser: {existingSecret: mine}, backup: {enabled: %s}%s";
        List<Node> objects = Node.parse(render(values.formatted(true, "")));
        Node set = Node.ofKind(objects, "StatefulSet");
        String mount = set.named(CONTAINER + "volumeMounts", "backup-pause").text("mountPath");
        assertEquals(
                "[ ! -e " + mount + "/enabled ] || sleep 20;"
                        + " exec /wait-until-stoppable.sh http zk-lockstep-ready.test.svc.cluster.local",
                set.text(CONTAINER + "lifecycle/preStop/exec/command/2"));
        Node volume = set.named(POD + "volumes", "backup-pause");
        assertEquals("true", volume.text("configMap/optional"));
        assertEquals(List.of(volume.text("configMap/name")), pauses(objects));

        List<Node> without = Node.parse(render(values.formatted(false, "")));
        assertEquals(List.of(), pauses(without));
        assertEquals(
                set.at("spec/template"),
                Node.ofKind(without, "StatefulSet").at("spec/template"),
                "enabling backups restarts no server");
        for (String exception : List.of(", replicas: 1", ", terminationGracePeriodSeconds: 30")) {
            assertEquals(List.of(), pauses(Node.parse(render(values.formatted(true, exception)))));
        }
    }

    private static List<String> pauses(List<Node> objects) {
        return names(Node.allOfKind(objects, "ConfigMap").stream()
                .filter(map -> map.at("data/enabled").exists()));
    }

    @Test
    void theBackupHasTheSameDefaultsWithReusedValues() throws Exception {
        String values = "superUser: {existingSecret: mine}, metrics: {enabled: false}, backup: {enabled: true%s}";
        String text = render(values.formatted(""));
        assertTrue(KubernetesSchema.check(text).contains("Deployment"));
        assertEquals(
                text,
                render(values.formatted(
                        ", rotate: null, keep: null, storage: null, resources: null, podLabels: null")));
    }

    @Test
    void aParentChartCanEnableAndNameSeveralEnsembles() throws Exception {
        Path charts = Files.createDirectory(directory.resolve("charts"));
        Commands.succeed(List.of("cp", "-R", CHART, charts.toString()));
        Files.writeString(directory.resolve("Chart.yaml"), """
                apiVersion: v2
                name: parent
                version: 1.0.0
                dependencies:
                  - {name: lockstep, version: '*', alias: first, condition: first.enabled}
                  - {name: lockstep, version: '*', alias: second, condition: second.enabled}
                  - {name: lockstep, version: '*', alias: third, condition: third.enabled}
                """);
        Files.writeString(directory.resolve("values.yaml"), """
                first: {enabled: true, fullnameOverride: zookeeper}
                second: {enabled: true, nameOverride: locks}
                third: {enabled: false}
                """);
        List<Node> objects = Node.parse(Commands.succeed(List.of("helm", "template", "app", directory.toString())));
        List<Node> sets = Node.allOfKind(objects, "StatefulSet");
        assertEquals(List.of("zookeeper", "app-locks"), names(sets.stream()));
        for (Node set : sets) {
            String name = set.text("metadata/name");
            Stream<Node> services = Node.allOfKind(objects, "Service").stream()
                    .filter(service -> selects(service.map("spec/selector"), set.map("spec/template/metadata/labels")));
            assertEquals(List.of(name, name + "-servers", name + "-ready"), names(services));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", strictSelectors: true", ", strictSelectors: auto"})
    void theSelectorsLeaveZooKeepersPodsAlone(String oldValue) throws Exception {
        List<Node> objects = Node.parse(render(NAMED + oldValue));
        Node set = Node.ofKind(objects, "StatefulSet");
        assertEquals(NAMED_LABELS, set.map("spec/selector/matchLabels"));
        Map<String, String> bitnami = new HashMap<>(NAMED_LABELS);
        bitnami.put("app.kubernetes.io/component", "zookeeper");
        for (Map<String, String> selector : serverSelectors(objects)) {
            assertTrue(selects(selector, set.map("spec/template/metadata/labels")), selector.toString());
            assertFalse(selects(selector, bitnami), selector.toString());
        }
    }

    private static List<Map<String, String>> serverSelectors(List<Node> objects) {
        Node policy = Node.ofKind(objects, "NetworkPolicy");
        List<Map<String, String>> selectors = new ArrayList<>(List.of(
                policy.map("spec/podSelector/matchLabels"),
                policy.map("spec/ingress/0/from/0/podSelector/matchLabels"),
                Node.ofKind(objects, "PodDisruptionBudget").map("spec/selector/matchLabels")));
        Node.allOfKind(objects, "Service").forEach(service -> selectors.add(service.map("spec/selector")));
        return selectors;
    }

    @Test
    void serversPreferDifferentNodesAndZones() throws Exception {
        for (String text : List.of(render(""), render(NAMED), Files.readString(MANIFEST))) {
            Node set = Node.ofKind(Node.parse(text), "StatefulSet");
            List<String> keys = new ArrayList<>();
            for (Node term :
                    set.list(POD + "affinity/podAntiAffinity/preferredDuringSchedulingIgnoredDuringExecution")) {
                keys.add(term.text("podAffinityTerm/topologyKey"));
                assertEquals(
                        set.map("spec/template/metadata/labels"),
                        term.map("podAffinityTerm/labelSelector/matchLabels"));
            }
            assertEquals(List.of("kubernetes.io/hostname", "topology.kubernetes.io/zone"), keys);
        }
    }

    @Test
    void theNetworkPolicyTakesFurtherRules() throws Exception {
        String text = render("networkPolicy: {enabled: true, extraIngress: [{ports: [{port: 15008}]}]}");
        KubernetesSchema.check(text);
        Node policy = Node.ofKind(Node.parse(text), "NetworkPolicy");
        assertEquals(List.of("2181", "2281", "7000", "15008"), openPorts(policy, Map.of("app", "kafka")));
    }

    private static List<String> names(Stream<Node> objects) {
        return objects.map(object -> object.text("metadata/name")).toList();
    }

    /** Argo CD runs it before it creates anything else. */
    @Test
    void theJobNeedsNoOtherObject() throws Exception {
        Node job = Node.ofKind(Node.parse(render(TLS + ", serviceAccountName: servers")), "Job");
        assertFalse(job.at(POD + "serviceAccountName").exists());
        for (Node volume : job.list(POD + "volumes")) {
            if (!volume.at("emptyDir").exists()) {
                String source = volume.at("secret").exists() ? "secret" : "configMap";
                assertEquals("true", volume.text(source + "/optional"), volume.toString());
            }
        }
    }

    @Test
    void theNetworkPolicyKeepsThePeerAndAdminPortsPrivate() throws Exception {
        List<Node> objects = Node.parse(
                render("networkPolicy: {enabled: true, clientsFrom: [{podSelector: {matchLabels: {app: kafka}}}]}"));
        Node policy = Node.ofKind(objects, "NetworkPolicy");
        Map<String, String> server = Node.ofKind(objects, "StatefulSet").map("spec/template/metadata/labels");
        Map<String, String> hook = Node.ofKind(objects, "Job").map("spec/template/metadata/labels");
        assertEquals(server, policy.map("spec/podSelector/matchLabels"));
        assertTrue(openPorts(policy, server).contains("all"));
        assertTrue(openPorts(policy, hook).contains("all"));
        assertEquals(List.of("2181", "2281", "7000"), openPorts(policy, Map.of("app", "kafka")));
        assertEquals(List.of("7000"), openPorts(policy, Map.of("app", "other")));
    }

    private static List<String> openPorts(Node policy, Map<String, String> labels) {
        return policy.list("spec/ingress").stream()
                .filter(rule -> !rule.at("from").exists()
                        || rule.list("from").stream()
                                .anyMatch(peer -> selects(peer.map("podSelector/matchLabels"), labels)))
                .flatMap(rule -> rule.at("ports").exists()
                        ? rule.list("ports").stream().map(port -> port.text("port"))
                        : Stream.of("all"))
                .toList();
    }

    private static boolean selects(Map<String, String> selector, Map<String, String> labels) {
        return labels.entrySet().containsAll(selector.entrySet());
    }

    /** 'helm upgrade --reuse-values' uses the defaults of the installed chart, which lack the newer values. */
    @Test
    void newerValuesMayBeMissing() throws Exception {
        String text = render("""
                terminationGracePeriodSeconds: null, networkPolicy: null, nameOverride: null, fullnameOverride: null,
                backup: null, service: null, strictSelectors: null,
                podLabels: null, serviceAccountName: null, shrinkJob: {podLabels: null, serviceAccountName: null}
                """);
        Node set = Node.ofKind(Node.parse(text), "StatefulSet");
        assertEquals(
                Map.of("app.kubernetes.io/name", "lockstep", "app.kubernetes.io/instance", "zk"),
                set.map("spec/selector/matchLabels"));
        assertEquals("3600", set.text(POD + "terminationGracePeriodSeconds"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas: 0                                                 | replicas
            replicaCount: 5                                             | replicaCount
            fullnameOverride: Zoo_Keeper                                | fullnameOverride
            podLabels: {app.kubernetes.io/name: x}                      | podLabels cannot set
            service: {trafficDistribution: near}                        | trafficDistribution
            backup: {rotate: daily}                                     | rotate
            backup: {keep: 0}                                           | keep
            storage: {size: ten}                                        | size
            config: {tickTime: "1\\nskipACL=yes"}                       | tickTime
            config: {server.9: x}                                       | config.server.9 cannot be set
            tls: {enabled: true}                                        | needs tls.existingSecret
            metrics: {enabled: false, serviceMonitor: {enabled: true}}  | needs metrics.enabled
            """)
    void badValuesAreRefused(String values, String message) throws Exception {
        Commands.Result result = template(values);
        assertNotEquals(0, result.exitCode());
        assertTrue(result.output().contains(message), result.output());
    }

    /** The StatefulSets that an upgrade would look up are given as a value. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            old       | app   | {lockstep/chart: lockstep} | chart | true
            old       | app   | null                       | chart | true
            zookeeper | app   | {lockstep/chart: lockstep} | chart | false
            old       | app   | {lockstep/chart: sibling}  | chart | false
            old       | other | {lockstep/chart: lockstep} | chart | false
            old       | app   | null                       | conf  | false
            """)
    void anUpgradeCannotRenameTheServers(String name, String release, String annotations, String volume, boolean fails)
            throws Exception {
        Files.createDirectories(directory.resolve("charts"));
        Commands.succeed(List.of("cp", "-r", CHART, directory.resolve("charts").toString()));
        Files.writeString(directory.resolve("Chart.yaml"), "{apiVersion: v2, name: parent, version: 1.0.0}");
        Files.writeString(
                Files.createDirectory(directory.resolve("templates")).resolve("check.yaml"),
                "{{ include \"lockstep.refuseRename\" (list .Subcharts.lockstep .Values.sets) }}");
        Files.writeString(directory.resolve("values.yaml"), """
                lockstep: {fullnameOverride: zookeeper}
                sets:
                  - metadata: {name: %1$s, labels: {app.kubernetes.io/instance: %2$s}, annotations: %3$s}
                    spec: {serviceName: %1$s-servers, template: {spec: {volumes: [{name: %4$s}]}}}
                """.formatted(name, release, annotations, volume));

        Commands.Result result = Commands.run(List.of("helm", "template", "app", directory.toString()));
        assertEquals(fails, result.exitCode() != 0, result.output());
        assertEquals(fails, result.output().contains("would start an empty ensemble"), result.output());

        String earlyPods = "template: {metadata: {labels: {app.kubernetes.io/name: zookeeper}}, spec";
        Path values = directory.resolve("values.yaml");
        Files.writeString(values, Files.readString(values).replace("template: {spec", earlyPods));
        String output = Commands.run(List.of("helm", "template", "app", directory.toString()))
                .output();
        assertEquals(fails || name.equals("zookeeper"), output.contains("upgrade to 0.9.0 first"), output);
    }

    /** Names, labels and the way of scaling differ: Kubernetes cannot change those of an installed manifest. */
    @Test
    void thePlainManifestAgreesWithTheChart() throws Exception {
        String text = render("metrics: {enabled: false}");
        assertTrue(KubernetesSchema.check(text).contains("Secret"));
        List<Node> chart = Node.parse(text);
        List<Node> plain = Node.parse(Files.readString(MANIFEST));
        List<String> paths = new ArrayList<>(List.of(
                "spec/replicas", "spec/podManagementPolicy", "spec/volumeClaimTemplates", POD + "securityContext"));
        paths.addAll(List.of(POD + "terminationGracePeriodSeconds", POD + "automountServiceAccountToken"));
        for (String field : List.of("image", "imagePullPolicy", "securityContext", "ports", "resources")) {
            paths.add(CONTAINER + field);
        }
        List.of("startup", "liveness", "readiness").forEach(probe -> paths.add(CONTAINER + probe + "Probe"));
        assertAgree(chart, plain, "StatefulSet", paths);
        assertAgree(chart, plain, "Service", List.of("spec/ports", "spec/clusterIP", "spec/publishNotReadyAddresses"));
        assertAgree(chart, plain, "PodDisruptionBudget", List.of("spec/maxUnavailable"));
        assertTrue(Node.ofKind(chart, "StatefulSet")
                .list(CONTAINER + "volumeMounts")
                .containsAll(Node.ofKind(plain, "StatefulSet").list(CONTAINER + "volumeMounts")));
    }

    private static void assertAgree(List<Node> chart, List<Node> plain, String kind, List<String> paths) {
        for (String path : paths) {
            List<Node> expected = valuesAt(chart, kind, path);
            assertTrue(expected.stream().anyMatch(Node::exists), path);
            assertEquals(expected, valuesAt(plain, kind, path), path);
        }
    }

    private static List<Node> valuesAt(List<Node> objects, String kind, String path) {
        return Node.allOfKind(objects, kind).stream().map(each -> each.at(path)).toList();
    }

    private String render(String values) throws Exception {
        Commands.Result result = template(values);
        assertEquals(0, result.exitCode(), result.output());
        return result.output();
    }

    private Commands.Result template(String values) throws Exception {
        Path file = Files.writeString(directory.resolve("values"), "{" + values + "}");
        return Commands.run(List.of("helm", "template", "zk", CHART, "--namespace=test", "--values=" + file));
    }
}
