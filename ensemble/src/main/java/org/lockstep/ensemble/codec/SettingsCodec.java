package org.lockstep.ensemble.codec;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.lockstep.ensemble.core.ServerSettings;
import org.lockstep.ensemble.core.ServerSettings.Activation;
import org.lockstep.ensemble.core.SharedSettings;
import org.lockstep.fsync.FsyncPolicy;

/** Encodes {@link SharedSettings} and {@link ServerSettings}. Each value has exactly one encoding. */
@NullMarked
final class SettingsCodec {
    private static final int SKIP_ACL = 1;
    private static final int ENFORCE_QUOTA = 2;
    private static final int EXTENDED_TYPES = 4;
    private static final int DIGEST_AUTH = 8;
    private static final int RECONFIG_ENABLED = 16;
    private static final int KEEPER_EXTENSIONS = 32;
    /** The journal's size follows the flags. */
    private static final int JOURNAL = 64;

    private static final int ALL_FLAGS = 127;
    private static final int LEVEL_LIMIT = 0xffff;
    private static final int ENTRIES_MAX = 8192;
    private static final int TEXT_BYTES_MAX = 1 << 20;
    private static final List<Activation> ACTIVATIONS =
            List.of(Activation.WAITING, Activation.READY, Activation.REQUESTED);

    private SettingsCodec() {}

    static void write(WireWriter out, SharedSettings settings) {
        out.putUnsigned(settings.featureLevel());
        out.putByte(settings.fsyncPolicy().number());
        out.putByte((settings.skipAcl() ? SKIP_ACL : 0)
                | (settings.enforceQuota() ? ENFORCE_QUOTA : 0)
                | (settings.extendedTypes() ? EXTENDED_TYPES : 0)
                | (settings.digestAuth() ? DIGEST_AUTH : 0)
                | (settings.reconfigEnabled() ? RECONFIG_ENABLED : 0)
                | (settings.keeperExtensions() ? KEEPER_EXTENSIONS : 0)
                | (settings.journalBytes() > 0 ? JOURNAL : 0));
        if (settings.journalBytes() > 0) {
            out.putUnsigned(settings.journalBytes() - 1);
        }
        out.putUnsigned(settings.barrierPaths().size());
        settings.barrierPaths().forEach(out::putText);
    }

    /** The settings of a view, which this build must be able to obey. */
    static SharedSettings readOfView(WireReader in) throws MalformedMessageException {
        int level = readLevel(in);
        if (level < SharedSettings.LEVEL_REPLICATED || level > SharedSettings.LEVEL_MAX) {
            throw new MalformedMessageException("a view has settings of feature level " + level
                    + ", but this release supports levels up to " + SharedSettings.LEVEL_MAX);
        }
        SharedSettings settings = read(in, level);
        if (!settings.equals(settings.withFeatureLevel(level))) {
            throw new MalformedMessageException("a view of feature level " + level + " has settings of a higher level");
        }
        return settings;
    }

    private static int readLevel(WireReader in) throws MalformedMessageException {
        return (int) in.readUnsigned(LEVEL_LIMIT, "feature level");
    }

    private static SharedSettings read(WireReader in, int level) throws MalformedMessageException {
        FsyncPolicy policy = policy(in.readByte("fsync policy"));
        int flags = in.readByte("flags of the settings");
        int journalBytes =
                (flags & JOURNAL) == 0 ? 0 : 1 + (int) in.readUnsigned(Integer.MAX_VALUE - 1, "journal size");
        List<String> paths = new ArrayList<>();
        for (long left = in.readUnsigned(ENTRIES_MAX, "barrier paths"); left > 0; left--) {
            paths.add(readText(in, "barrier path"));
        }
        SharedSettings settings = new SharedSettings(
                level,
                policy,
                paths,
                (flags & SKIP_ACL) != 0,
                (flags & ENFORCE_QUOTA) != 0,
                (flags & EXTENDED_TYPES) != 0,
                (flags & DIGEST_AUTH) != 0,
                (flags & RECONFIG_ENABLED) != 0,
                journalBytes,
                (flags & KEEPER_EXTENSIONS) != 0);
        if ((flags & ~ALL_FLAGS) != 0 || !settings.barrierPaths().equals(paths)) {
            throw new MalformedMessageException("settings have unknown flags or redundant barrier paths");
        }
        return settings;
    }

    private static FsyncPolicy policy(int number) throws MalformedMessageException {
        for (FsyncPolicy policy : FsyncPolicy.values()) {
            if (policy.number() == number) {
                return policy;
            }
        }
        throw new MalformedMessageException("unknown fsync policy: " + number);
    }

    static void write(WireWriter out, ServerSettings settings) {
        write(out, settings.wanted());
        out.putByte(ACTIVATIONS.indexOf(settings.activation()));
        out.putUnsigned(settings.details().size());
        settings.details().forEach((key, value) -> {
            out.putText(key);
            out.putText(value);
        });
    }

    /** The settings of a server, which may allow a higher feature level than this build knows. */
    static ServerSettings readOfServer(WireReader in) throws MalformedMessageException {
        SharedSettings wanted = read(in, readLevel(in));
        Activation activation = ACTIVATIONS.get((int) in.readUnsigned(ACTIVATIONS.size() - 1, "activation"));
        Map<String, String> details = new TreeMap<>();
        String previous = null;
        for (long left = in.readUnsigned(ENTRIES_MAX, "details"); left > 0; left--) {
            String key = readText(in, "key of a detail");
            if (previous != null && key.compareTo(previous) <= 0) {
                throw new MalformedMessageException("the details of a server's settings are out of order");
            }
            details.put(key, readText(in, "value of a detail"));
            previous = key;
        }
        return new ServerSettings(wanted, activation, details);
    }

    static String readText(WireReader in, String what) throws MalformedMessageException {
        String text = in.readText(TEXT_BYTES_MAX, what);
        if (text.indexOf('\uFFFD') >= 0) {
            throw new MalformedMessageException("a " + what + " is not valid text");
        }
        return text;
    }
}
