package org.lockstep.dist;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;

/** A part of a YAML document. Its value is null if the part is missing. */
record Node(Object value) {
    static List<Node> parse(String documents) {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        List<Node> nodes = new ArrayList<>();
        new Yaml(options).loadAll(documents).forEach(document -> nodes.add(new Node(document)));
        return nodes.stream().filter(Node::exists).toList();
    }

    static List<Node> allOfKind(List<Node> documents, String kind) {
        return documents.stream().filter(each -> each.text("kind").equals(kind)).toList();
    }

    static Node ofKind(List<Node> documents, String kind) {
        return allOfKind(documents, kind).get(0);
    }

    /** Follows keys and list indexes, separated by slashes. */
    Node at(String path) {
        Object found = value;
        for (String step : path.split("/")) {
            if (found instanceof List<?> list) {
                found = list.get(Integer.parseInt(step));
            } else {
                found = found instanceof Map<?, ?> map ? map.get(step) : null;
            }
        }
        return new Node(found);
    }

    boolean exists() {
        return value != null;
    }

    String text() {
        return value.toString();
    }

    String text(String path) {
        return Objects.requireNonNull(at(path).value, path + " is missing").toString();
    }

    List<Node> list(String path) {
        return at(path).value instanceof List<?> list
                ? list.stream().map(each -> new Node(each)).toList()
                : List.of();
    }

    Map<String, String> map(String path) {
        Map<String, String> entries = new TreeMap<>();
        if (at(path).value instanceof Map<?, ?> map) {
            map.forEach((key, entry) -> entries.put(key.toString(), entry.toString()));
        }
        return entries;
    }

    /** The element of a list that has this name. */
    Node named(String path, String name) {
        return list(path).stream()
                .filter(each -> each.text("name").equals(name))
                .findFirst()
                .orElse(new Node(null));
    }
}
