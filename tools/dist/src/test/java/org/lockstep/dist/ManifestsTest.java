package org.lockstep.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** The manifests against Kubernetes' own schema, as its official client has it: no field that it does not know, none missing. */
class ManifestsTest {
    private static final Path SOURCE = Path.of(System.getProperty("basedir", System.getProperty("user.dir"))).resolve("src");

    @Test
    void kubernetesKnowsEveryField() throws IOException {
        String manifests = Files.readString(SOURCE.resolve("kubernetes/lockstep.yaml"));
        assertEquals(List.of("Service", "Service", "Service", "PodDisruptionBudget", "StatefulSet"), check(manifests));
        assertThrows(IllegalArgumentException.class, () -> check(manifests.replace("volumeMounts:", "volumesMounted:")));
    }

    @Test
    void theChartAndTheManifestNameThisVersion() throws IOException {
        Node chart = Node.parse(Archive.ofTarball(Build.TARBALL).text("lockstep-" + Build.VERSION + "/helm/lockstep/Chart.yaml")).get(0);
        assertEquals(Build.VERSION, chart.text("version"));
        assertEquals(Build.VERSION, chart.text("appVersion"));
        Node set = Node.ofKind(Node.parse(Files.readString(SOURCE.resolve("kubernetes/lockstep.yaml"))), "StatefulSet");
        assertEquals("lockstep:" + Build.VERSION, set.text("spec/template/spec/containers/0/image"));
    }

    @Test
    void composeNamesThreeServers() throws IOException {
        Map<String, Map<String, ?>> compose = new Yaml().load(Files.readString(SOURCE.resolve("docker/compose.yaml")));
        assertEquals(List.of("zoo1", "zoo2", "zoo3"), List.copyOf(compose.get("services").keySet()));
    }

    @Test
    void composeBuildsItsImageOnceAndNeverPullsIt() throws IOException {
        Node compose = Node.parse(Files.readString(SOURCE.resolve("docker/compose.yaml"))).get(0);
        List<Node> services = compose.map("services").keySet().stream().map(name -> compose.at("services/" + name)).toList();
        assertEquals(1, services.stream().filter(service -> service.at("build").exists()).count());
        services.forEach(service -> assertEquals("lockstep never", service.text("image") + " " + service.text("pull_policy")));
    }

    private static List<String> check(String manifests) throws IOException {
        return KubernetesSchema.check(manifests);
    }
}
