package org.lockstep.server.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.lockstep.ensemble.core.PeerAddress;

/**
 * The file beside zoo.cfg in which a server remembers its ensemble, for the day when its data directory is lost.
 *
 * <p>The file also records the server list that zoo.cfg had. It no longer applies once none of those servers is listed,
 * because the operator may have reused or copied the directory for another ensemble.
 */
@NullMarked
public final class MembersFile {
    private static final String HEADER =
            "# Written by Lockstep. With an empty dataDir, this server looks for this ensemble"
                    + " before it starts a new one.";
    private static final Pattern CONTENT = Pattern.compile(
            "#.*\\Rformat=1\\Rensemble=(?<ensemble>\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})\\R"
                    + "configured=(?<configured>.*)\\R(?<voters>(?:server\\..*\\R)+)");
    private static final Pattern VOTER =
            Pattern.compile("server\\.(?<id>\\d{1,10})=(?:\\[?(?<host>[^\\[\\]\\s]+)]?:(?<port>\\d{1,5}))?");

    /** Says nothing about the host, so the lists of two ensembles can share it. */
    private static final Pattern WILDCARD = Pattern.compile(".*@\\[?[0.:]*]?:\\d+");

    private final Path zooCfg;
    private final Path path;
    private final String configuredList;

    /**
     * An ensemble as a server last knew it.
     *
     * @param addresses of the voters, as far as they are known
     */
    public record Members(UUID ensembleId, List<Integer> voterIds, List<PeerAddress> addresses) {
        public Members {
            voterIds = List.copyOf(voterIds);
            addresses = List.copyOf(addresses);
        }
    }

    /** @param configured the servers that zoo.cfg lists */
    MembersFile(Path zooCfg, List<EnsembleServer> configured) {
        this.zooCfg = zooCfg;
        path = followLink(zooCfg.toAbsolutePath().resolveSibling(zooCfg.getFileName() + ".members"));
        configuredList = configured.stream()
                .filter(server -> !server.addresses().isEmpty())
                .map(server -> server.id() + "@" + server.peerAddress())
                .collect(Collectors.joining(","));
    }

    /** The Debian package links the file to a directory that the service may write. The target may not exist yet. */
    private static Path followLink(Path file) {
        try {
            return file.resolveSibling(Files.readSymbolicLink(file));
        } catch (IOException noLink) {
            return file;
        }
    }

    public Path zooCfg() {
        return zooCfg;
    }

    public Path path() {
        return path;
    }

    /** Returns null if there is no file, or zoo.cfg lists none of the servers that it did then. */
    public @Nullable Members read() throws IOException {
        String text;
        try {
            text = new String(Files.readAllBytes(path), StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            return null;
        }
        Matcher content = match(CONTENT, text);
        if (!sharesAServer(content.group("configured"))) {
            return null;
        }
        List<Integer> voterIds = new ArrayList<>();
        List<PeerAddress> addresses = new ArrayList<>();
        for (String line : content.group("voters").lines().toList()) {
            Matcher voter = match(VOTER, line);
            int id = ServerIds.internal(Long.parseLong(voter.group("id")));
            voterIds.add(id);
            if (voter.group("host") != null) {
                addresses.add(new PeerAddress(id, voter.group("host"), Integer.parseInt(voter.group("port"))));
            }
        }
        return new Members(UUID.fromString(content.group("ensemble")), voterIds, addresses);
    }

    /** How many voters the ensemble had, whatever zoo.cfg lists now. */
    public long voterCount() throws IOException {
        return match(CONTENT, Files.readString(path)).group("voters").lines().count();
    }

    private boolean sharesAServer(String earlierList) {
        List<String> earlier = List.of(earlierList.split(","));
        return earlierList.equals(configuredList)
                || Stream.of(configuredList.split(","))
                        .anyMatch(server -> earlier.contains(server)
                                && !WILDCARD.matcher(server).matches());
    }

    private static Matcher match(Pattern pattern, String text) throws IOException {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.matches()) {
            throw new IOException("its content is not in the expected format");
        }
        return matcher;
    }

    /** The content that {@link #read} turns into {@code members}. */
    public String text(Members members) {
        StringBuilder text = new StringBuilder(HEADER);
        text.append("\nformat=1\nensemble=").append(members.ensembleId());
        text.append("\nconfigured=").append(configuredList).append('\n');
        for (int id : members.voterIds()) {
            text.append("server.").append(id).append('=');
            members.addresses().stream()
                    .filter(address -> address.serverId() == id)
                    .findFirst()
                    .ifPresent(text::append);
            text.append('\n');
        }
        return text.toString();
    }
}
