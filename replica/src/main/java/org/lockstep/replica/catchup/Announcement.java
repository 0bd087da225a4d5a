package org.lockstep.replica.catchup;

import java.util.function.Consumer;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.Transport;

/** A bulk stream whose head says everything. */
public final class Announcement implements BulkSender.Listener {
    private final Runnable heard;
    private final Consumer<String> failed;
    private BulkSender sender;

    private Announcement(Runnable heard, Consumer<String> failed) {
        this.heard = heard;
        this.failed = failed;
    }

    /**
     * Says {@code head} to a server. On the main event loop.
     *
     * @param failed told why when it may not have been heard; never from within this call
     */
    public static void say(Transport transport, int serverId, BulkHead head, Consumer<String> failed) {
        say(transport, serverId, head.encode(), failed);
    }

    /** As above. */
    static void say(Transport transport, int serverId, byte[] head, Consumer<String> failed) {
        say(transport, serverId, head, () -> {}, failed);
    }

    /** As above; {@code heard} runs when the server has confirmed it. */
    static void say(Transport transport, int serverId, byte[] head, Runnable heard, Consumer<String> failed) {
        Announcement said = new Announcement(heard, failed);
        said.sender = transport.openBulk(serverId, head, said);
    }

    @Override
    public void onRoom() {
        if (sender != null) {
            sender.finish();
            sender = null;
        }
    }

    @Override
    public void onFinished() {
        heard.run();
    }

    @Override
    public void onFailed(String why) {
        failed.accept(why);
    }
}
