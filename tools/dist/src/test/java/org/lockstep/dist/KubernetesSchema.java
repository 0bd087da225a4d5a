package org.lockstep.dist;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1Deployment;
import io.kubernetes.client.openapi.models.V1Job;
import io.kubernetes.client.openapi.models.V1NetworkPolicy;
import io.kubernetes.client.openapi.models.V1PersistentVolumeClaim;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Secret;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Checks manifests against model classes that are generated from Kubernetes' and the Prometheus Operator's schemas. */
final class KubernetesSchema {
    /** By name, because compiling against the class would need Jackson. */
    private static final String SERVICE_MONITOR = "io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor";

    private KubernetesSchema() {}

    /**
     * Returns the kinds of the documents.
     *
     * @throws IllegalArgumentException if a field is unknown or missing
     */
    static List<String> check(String manifests) throws IOException {
        List<String> kinds = new ArrayList<>();
        for (Node document : Node.parse(manifests)) {
            JsonElement json = new Gson().toJsonTree(document.value());
            String type = document.text("apiVersion") + " " + document.text("kind");
            switch (type) {
                case "v1 ConfigMap" -> V1ConfigMap.validateJsonElement(json);
                case "v1 Secret" -> V1Secret.validateJsonElement(json);
                case "v1 Service" -> V1Service.validateJsonElement(json);
                case "v1 PersistentVolumeClaim" -> V1PersistentVolumeClaim.validateJsonElement(json);
                case "apps/v1 Deployment" -> V1Deployment.validateJsonElement(json);
                case "apps/v1 StatefulSet" -> V1StatefulSet.validateJsonElement(json);
                case "batch/v1 Job" -> V1Job.validateJsonElement(json);
                case "networking.k8s.io/v1 NetworkPolicy" -> V1NetworkPolicy.validateJsonElement(json);
                case "policy/v1 PodDisruptionBudget" -> V1PodDisruptionBudget.validateJsonElement(json);
                case "monitoring.coreos.com/v1 ServiceMonitor" -> requireFit(document.value(), serviceMonitor());
                default -> throw new IllegalArgumentException("unknown type " + type);
            }
            kinds.add(document.text("kind"));
        }
        return kinds;
    }

    private static Class<?> serviceMonitor() {
        try {
            return Class.forName(SERVICE_MONITOR);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void requireFit(Object value, Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            requireInstance(value, (Class<?>) generic.getRawType());
            Iterable<?> elements = value instanceof Map<?, ?> map ? map.values() : (List<?>) value;
            elements.forEach(element -> requireFit(element, arguments[arguments.length - 1]));
        } else if (value instanceof Map<?, ?> fields) {
            fields.forEach((name, field) -> requireFit(field, typeOfField((Class<?>) type, name.toString())));
        } else {
            requireInstance(value, (Class<?>) type);
        }
    }

    private static void requireInstance(Object value, Class<?> type) {
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException(value + " is not a " + type.getSimpleName());
        }
    }

    private static Type typeOfField(Class<?> type, String name) {
        try {
            return type.getDeclaredField(name).getGenericType();
        } catch (NoSuchFieldException e) {
            throw new IllegalArgumentException(type.getSimpleName() + " has no field " + name, e);
        }
    }
}
