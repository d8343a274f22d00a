package dev.synod.cli.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The fields and values in the CustomResourceDefinitions, the chart and the starter of a release. */
final class FileOffer {
    private final Offer offer;
    private final Path tree;

    FileOffer(Offer offer, Path tree) {
        this.offer = offer;
        this.tree = tree;
    }

    void read() throws IOException {
        definition("crd", "crds/coordinationclusters.synod.dev-v1.yml");
        definition("binding", "crds/coordinationbindings.synod.dev-v1.yml");
        Map<?, ?> values = load("charts/synod/values.schema.json");
        schema("chart ", values, map(at(values, "definitions")));
        String metadata = "clients/spring/src/main/resources/META-INF/spring-configuration-metadata.json";
        for (Object each : list(at(load(metadata), "properties"))) {
            Map<?, ?> property = map(each);
            offer.has("spring " + property.get("name"), "type " + property.get("type"));
            if (property.containsKey("defaultValue")) {
                leaves("spring " + property.get("name"), "default", at(property, "defaultValue"));
            }
        }
    }

    private void definition(String kind, String file) throws IOException {
        Map<?, ?> spec = map(at(load(file), "spec"));
        leaves(kind, "names", map(at(spec, "names")));
        offer.has(kind, "scope " + spec.get("scope"));
        for (Object each : list(at(spec, "versions"))) {
            Map<?, ?> version = map(each);
            String subject = kind + " " + version.get("name");
            offer.has(subject, "served " + version.get("served"));
            leaves(subject, "subresources", at(version, "subresources"));
            for (Object column : list(at(version, "additionalPrinterColumns"))) {
                offer.has(subject, "column " + map(column).get("name"));
            }
            schema(subject + " ", map(at(map(at(version, "schema")), "openAPIV3Schema")), Map.of());
        }
    }

    private Map<?, ?> load(String file) throws IOException {
        return map(new Load(LoadSettings.builder().build())
                .loadFromString(Files.readString(tree.resolve(file))));
    }

    static Object at(Map<?, ?> map, String key) {
        Object value = map.get(key);
        return value == null ? "" : value;
    }

    static Map<?, ?> map(Object value) {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }

    static List<?> list(Object value) {
        return value instanceof List<?> list ? list : List.of();
    }

    /** Adds a fact for each value inside {@code value}, at any depth. */
    private void leaves(String subject, String path, Object value) {
        if (value instanceof Map<?, ?> map && !map.isEmpty()) {
            map.forEach((key, below) -> leaves(subject, path + "." + key, below));
        } else if (value instanceof List<?> list && !list.isEmpty()) {
            list.forEach(below -> leaves(subject, path + "[]", below));
        } else {
            offer.has(subject, path + " = " + value);
        }
    }

    /** Adds a field and all fields below it. */
    private void schema(String subject, Map<?, ?> written, Map<?, ?> definitions) {
        Map<?, ?> schema = written.get("$ref") instanceof String ref
                ? map(at(definitions, ref.substring(ref.lastIndexOf('/') + 1)))
                : written;
        offer.has(subject, "a field");
        schema.forEach((key, value) -> {
            switch (String.valueOf(key)) {
                case "description", "title", "$schema", "definitions", "properties", "items" -> {}
                case "type", "enum" -> (value instanceof List<?> all ? all : List.of(value))
                        .forEach(each -> offer.has(subject, key + " " + each));
                case "default" -> leaves(subject, "default", value);
                case "x-kubernetes-validations" -> list(value).forEach(rule -> rule(subject, map(rule)));
                case "additionalProperties" -> {
                    if (value instanceof Map<?, ?> below) {
                        schema(subject + "{}", below, definitions);
                    }
                }
                case "required" -> list(value).forEach(each -> offer.restricts(subject, "with " + each));
                case "nullable", "x-kubernetes-int-or-string", "x-kubernetes-preserve-unknown-fields" ->
                        offer.has(subject, key + " " + value);
                default -> offer.restricts(subject, key + " " + value);
            }
        });
        map(at(schema, "properties"))
                .forEach((name, below) -> schema(subject + (subject.endsWith(" ") ? "" : ".") + name,
                        map(below), definitions));
        if (schema.get("items") instanceof Map<?, ?> below) {
            schema(subject + "[]", below, definitions);
        }
    }

    /** A rule belongs to the field that its error names. */
    private void rule(String subject, Map<?, ?> rule) {
        Object field = rule.get("fieldPath");
        offer.restricts(subject + (field == null ? "" : field), "if " + rule.get("rule"));
    }
}
