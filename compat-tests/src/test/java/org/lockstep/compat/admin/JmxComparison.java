package org.lockstep.compat.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.MBeanOperationInfo;
import javax.management.ObjectName;
import org.jspecify.annotations.NullMarked;

/** Compares all beans of a ZooKeeper server with those of a Lockstep server in the same state. */
@NullMarked
final class JmxComparison {
    private static final String MISSING_BEANS = "Learner_Connections";
    private static final Set<String> MISSING = Set.of(
            "NonMTLSLocalConnCount",
            "NonMTLSRemoteConnCount",
            "resetNonMTLSConnCount",
            "resetAuthFailedCount",
            "resetFsyncThresholdExceedCount",
            "resetProposalStatistics",
            "followerInfo",
            "nonVotingFollowerInfo",
            "disableDigest");
    /** These attributes have equal values too, in equally configured servers. */
    private static final String EQUAL = "State|QuorumSize|LearnerType|PartOfEnsemble|ElectionType|ConfigVersion"
            + "|(Init|Sync)Limit|TickTime|M..SessionTimeout|Max.*Cnxns.*|SslQuorum|PortUnification|DigestEnabled"
            + "|Connection.*|RequestThrottle(Limit|DropStale)|RequestStale.*|ThrottledOpWaitTime|LargeRequest.*"
            + "|SecureClient.*|JuteMaxBufferSize|PendingRevalidationCount";

    private JmxComparison() {}

    /** The ids of the two servers may differ, as the leaders' do. They are 0 for standalone servers. */
    static void assertSame(Jmx apache, int apacheId, Jmx lockstep, int lockstepId) throws Exception {
        Map<String, String> expected = describe(apache, apacheId);
        expected.keySet().removeIf(key -> MISSING.contains(key.substring(key.lastIndexOf(' ') + 1)));
        Map<String, String> own = describe(lockstep, lockstepId);
        expected.forEach((key, description) -> assertEquals(description, own.get(key), key));
        assertEquals(expected.keySet(), own.keySet());
    }

    static void assertTheManualNamesTheExceptions() throws Exception {
        String manual = Files.readString(Path.of("..", "docs", "reference", "compatibility.md"));
        assertTrue(manual.contains("`" + MISSING_BEANS + "`"));
        MISSING.forEach(member -> assertTrue(manual.contains("`" + member + "`"), member));
    }

    /** The type of each attribute and operation, by bean and name. */
    private static Map<String, String> describe(Jmx jmx, int serverId) throws Exception {
        Map<String, String> members = new TreeMap<>();
        // During an election, ZooKeeper still names the leader that it has lost.
        boolean hasLeader = jmx.all().keySet().stream().noneMatch(name -> name.contains("LeaderElection"));
        String equal = EQUAL + (hasLeader ? "|Leader" : "");
        for (Map.Entry<String, ObjectName> bean : jmx.all().entrySet()) {
            if (bean.getKey().contains(MISSING_BEANS)) {
                continue;
            }
            String name = bean.getKey().replaceAll("(_id|replica\\.)" + serverId, "$1N");
            if (name.matches(".*replica\\.\\d")) {
                name = name.replaceAll("\\d$", "")
                        + jmx.beans().getAttribute(bean.getValue(), "LearnerType")
                        + (hasLeader ? jmx.beans().getAttribute(bean.getValue(), "Leader") : "");
            }
            MBeanInfo info = jmx.beans().getMBeanInfo(bean.getValue());
            for (MBeanAttributeInfo attribute : info.getAttributes()) {
                Object value = jmx.beans().getAttribute(bean.getValue(), attribute.getName());
                Object shown = attribute.getName().matches(equal) ? value : value.getClass();
                members.put(name + " " + attribute.getName(), attribute.getType() + " " + shown);
            }
            for (MBeanOperationInfo operation : info.getOperations()) {
                members.put(name + " " + operation.getName(), operation.getReturnType() + "()");
            }
        }
        return members;
    }
}
