package org.lockstep.dist;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.jspecify.annotations.NullMarked;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/**
 * Writes THIRD-PARTY-NOTICES.txt for the jars of a package. The build runs this file from source.
 *
 * <p>A jar's licence names come from its POM. Its licence texts and notices come from the jar itself and, because most
 * jars contain none, from the files that {@code index.properties} assigns to it. A jar without a licence name or text
 * fails the build.
 */
@NullMarked
public final class ThirdPartyNotices {
    private static final Pattern LEGAL_FILE =
            Pattern.compile("(?i)(META-INF/(.*/)?)?[^/]*(licen[cs]e|notice|copying)[^/]*(?<!\\.class)");
    private static final Pattern NATIVE_LIBRARY = Pattern.compile(".*\\.(so|dll|dylib|jnilib)");
    private static final String HEADER = """
            Third-party notices

            This package bundles the jars below. Each entry gives the licence that the jar's POM declares (if it
            declares several, you may choose), and the numbers of the licence texts and notices that apply to it.
            The texts follow the list.
            """;

    private final Path repository;
    private final Path textDirectory;
    private final Properties index = new Properties();
    private final DocumentBuilder xml;
    /** Each distinct text, in order of first use. */
    private final Map<String, Heading> texts = new LinkedHashMap<>();

    private record Heading(int number, String title) {}

    private static final class MissingLicenceException extends Exception {
        private static final long serialVersionUID = 1;

        MissingLicenceException(String message) {
            super(message);
        }
    }

    private ThirdPartyNotices(Path repository, Path textDirectory) throws IOException, ParserConfigurationException {
        this.repository = repository;
        this.textDirectory = textDirectory;
        try (InputStream in = Files.newInputStream(textDirectory.resolve("index.properties"))) {
            index.load(in);
        }
        DocumentBuilderFactory factory = DocumentBuilderFactory.newInstance();
        factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
        xml = factory.newDocumentBuilder();
    }

    /** Arguments: a file that lists the jars as a class path, the Maven repository, the texts, the output file. */
    public static void main(String[] arguments) throws IOException, ParserConfigurationException, SAXException {
        String classPath = Files.readString(Path.of(arguments[0])).strip();
        List<Path> jars = Stream.of(classPath.split(File.pathSeparator))
                .map(ThirdPartyNotices::absolute)
                .sorted(Comparator.comparing(Path::getFileName))
                .toList();
        try {
            String notices = new ThirdPartyNotices(absolute(arguments[1]), absolute(arguments[2])).render(jars);
            Path output = absolute(arguments[3]);
            Files.createDirectories(output.getParent());
            Files.writeString(output, notices);
        } catch (MissingLicenceException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    private static Path absolute(String path) {
        return Path.of(path).toAbsolutePath().normalize();
    }

    private String render(List<Path> jars) throws IOException, SAXException, MissingLicenceException {
        StringBuilder out = new StringBuilder(HEADER);
        for (Path jar : jars) {
            out.append('\n').append(jar.getFileName()).append('\n');
            out.append(isOwn(jar) ? "    Part of Lockstep\n" : describe(jar));
        }
        String rule = "=".repeat(80);
        texts.forEach((text, heading) ->
                out.append("\n" + rule + "\n[" + heading.number() + "] " + heading.title() + "\n\n" + text + "\n"));
        return out.toString();
    }

    private static boolean isOwn(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().anyMatch(entry -> entry.getName().startsWith("META-INF/maven/org.lockstep/"));
        }
    }

    private String describe(Path jar) throws IOException, SAXException, MissingLicenceException {
        // The repository's layout is GROUP.../ARTIFACT/VERSION/FILE.
        Path path = repository.relativize(jar);
        int depth = path.getNameCount();
        String group = path.subpath(0, depth - 3).toString().replace(File.separatorChar, '.');
        String artifact = path.getName(depth - 3).toString();
        String version = path.getName(depth - 2).toString();

        List<String> licences = declaredLicences(group, artifact, version);
        if (licences.isEmpty()) {
            throw new MissingLicenceException(jar.getFileName() + " declares no licence in its POM; do not bundle it");
        }
        String numbers = textsOf(jar, group, group + "/" + artifact).stream()
                .map(number -> "[" + number + "]")
                .collect(Collectors.joining(" "));
        return "    Artifact: " + String.join(":", group, artifact, version) + "\n"
                + "    Licence:  " + String.join(" OR ", licences) + "\n"
                + "    Texts:    " + numbers + "\n";
    }

    /** A POM without licences inherits those of its parent. */
    private List<String> declaredLicences(String group, String artifact, String version)
            throws IOException, SAXException {
        Path pom = Path.of(group.replace('.', '/'), artifact, version, artifact + "-" + version + ".pom");
        Element project = xml.parse(repository.resolve(pom).toFile()).getDocumentElement();
        List<String> names = children(project, "licenses").stream()
                .flatMap(licences -> children(licences, "license").stream())
                .map(licence -> value(licence, "name"))
                .filter(name -> !name.isEmpty())
                .toList();
        List<Element> parents = children(project, "parent");
        if (!names.isEmpty() || parents.isEmpty()) {
            return names;
        }
        Element parent = parents.get(0);
        return declaredLicences(value(parent, "groupId"), value(parent, "artifactId"), value(parent, "version"));
    }

    private static List<Element> children(Element parent, String name) {
        List<Element> found = new ArrayList<>();
        for (Node node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
            if (node instanceof Element element && element.getTagName().equals(name)) {
                found.add(element);
            }
        }
        return found;
    }

    private static String value(Element parent, String name) {
        List<Element> found = children(parent, name);
        return found.isEmpty() ? "" : found.get(0).getTextContent().strip().replaceAll("\\s+", " ");
    }

    private Set<Integer> textsOf(Path jar, String groupKey, String artifactKey)
            throws IOException, MissingLicenceException {
        Set<Integer> numbers = new TreeSet<>();
        String indexed = index.getProperty(groupKey, "") + " " + index.getProperty(artifactKey, "");
        for (String name : indexed.split(" ")) {
            if (!name.isEmpty()) {
                numbers.add(register(name, Files.readString(textDirectory.resolve(name))));
            }
        }
        String remedy = "; add " + artifactKey + " to " + textDirectory.resolve("index.properties");
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                String name = entry.getName();
                if (LEGAL_FILE.matcher(name).matches()) {
                    String text = new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8);
                    numbers.add(register(name + " in " + jar.getFileName(), text));
                } else if (NATIVE_LIBRARY.matcher(name).matches() && !index.containsKey(artifactKey)) {
                    throw new MissingLicenceException(
                            jar.getFileName() + " contains native code of unknown licence (" + name + ")" + remedy);
                }
            }
        }
        if (numbers.isEmpty()) {
            throw new MissingLicenceException(jar.getFileName() + " contains no licence text" + remedy);
        }
        return numbers;
    }

    private int register(String title, String text) {
        String normalized = text.replace("\r\n", "\n").stripTrailing();
        return texts.computeIfAbsent(normalized, key -> new Heading(texts.size() + 1, title))
                .number();
    }
}
