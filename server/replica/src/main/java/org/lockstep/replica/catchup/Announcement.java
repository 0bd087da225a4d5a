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
        say(transport, serverId, head.encode(), () -> {}, failed);
    }

    /**
     * For a head that is repeated until it has had its effect, and so needs no confirmation if it can go as a short stream.
     *
     * @param heard runs when it was sent that way, or else when the server has confirmed it
     */
    static void sayQuickly(Transport transport, int serverId, BulkHead head, Runnable heard, Consumer<String> failed) {
        byte[] bytes = head.encode();
        if (transport.sendShortStream(serverId, bytes, new byte[0])) {
            heard.run();
        } else {
            say(transport, serverId, bytes, heard, failed);
        }
    }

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
