package org.lockstep.replica.sim;

import org.lockstep.ensemble.core.BulkReceiver;
import org.lockstep.ensemble.core.BulkSender;
import org.lockstep.ensemble.core.MemberId;
import org.lockstep.ensemble.core.TransportListener;
import org.lockstep.replica.catchup.BulkHead;

/** A bulk stream between two servers: of each end's callbacks the last one comes once, whoever ends it. */
final class Bulk implements BulkSender {
    private static final int WINDOW = 4;

    private final Network network;
    private final End from;
    private final int to;
    private final Listener told;
    private End receiving;
    private BulkReceiver receiver;
    private int room;
    private boolean isState;
    private boolean senderDone;
    private boolean receiverDone;

    Bulk(Network network, End from, int to, Listener told) {
        this.network = network;
        this.from = from;
        this.to = to;
        this.told = told;
    }

    /** A whole stream arrives at once. */
    static void receiveShort(TransportListener listener, MemberId from, byte[] head, byte[] chunk) {
        boolean[] aborted = {false};
        BulkReceiver receiver = listener.onBulk(from, head, new BulkReceiver.Stream() {
            @Override
            public void taken() {}

            @Override
            public void abort(String why) {
                aborted[0] = true;
            }
        });
        if (receiver != null && chunk.length > 0) {
            receiver.onChunk(chunk);
        }
        if (receiver != null && !aborted[0]) {
            receiver.onEnd();
        }
    }

    void open(byte[] head) {
        isState = head[0] == BulkHead.Kind.STATE.ordinal();
        if (!network.areConnected(from.self().serverId(), to)) {
            fail("not connected");
            return;
        }
        forth(head.length, () -> {
            receiving = network.end(to);
            receiving.tell(() -> {
                receiver = receiving.listener().onBulk(from.self(), head, new Back());
                if (receiver == null) {
                    receiverDone = true;
                    back(() -> fail("refused"));
                } else {
                    receiving.add(this);
                    back(() -> makeRoom(WINDOW));
                }
            });
        });
    }

    private void forth(int bytes, Runnable arrival) {
        network.carry(from.self().serverId(), to, () -> bytes, arrival);
    }

    private void back(Runnable arrival) {
        network.carry(to, from.self().serverId(), () -> 0, arrival);
    }

    private void makeRoom(int chunks) {
        from.tell(() -> {
            if (!senderDone) {
                room += chunks;
                told.onRoom();
            }
        });
    }

    private void fail(String why) {
        from.tell(() -> {
            if (!senderDone) {
                senderDone = true;
                from.remove(this);
                told.onFailed(why);
            }
        });
    }

    private void failReceiver(String why) {
        if (receiving != null) {
            receiving.tell(() -> { // behind the beginning, which may wait there
                if (!receiverDone && receiver != null) {
                    receiverDone = true;
                    receiving.remove(this);
                    receiver.onFailed(why);
                }
            });
        }
    }

    boolean isWith(int serverId) {
        return to == serverId || from.self().serverId() == serverId;
    }

    /** The connection is gone: both ends hear of it. */
    void broken() {
        fail("the connection broke");
        failReceiver("the connection broke");
    }

    @Override
    public int room() {
        return senderDone ? 0 : room;
    }

    @Override
    public void send(byte[] chunk) {
        if (room() == 0) {
            throw new IllegalStateException("there is no room");
        }
        room--;
        forth(chunk.length, () -> receiving.tell(() -> {
            if (!receiverDone) {
                receiver.onChunk(chunk);
            }
        }));
    }

    @Override
    public void finish() {
        if (isState) {
            network.afterStateCopy(this::sendEnd);
        } else {
            sendEnd();
        }
    }

    private void sendEnd() {
        forth(0, () -> receiving.tell(() -> {
            if (!receiverDone) {
                receiverDone = true;
                receiving.remove(this);
                receiver.onEnd();
                back(() -> from.tell(() -> {
                    if (!senderDone) {
                        senderDone = true;
                        from.remove(this);
                        told.onFinished();
                    }
                }));
            }
        }));
    }

    @Override
    public void abort(String why) {
        senderDone = true;
        from.remove(this);
        forth(0, () -> failReceiver(why));
    }

    /** The receiver's way back. */
    private final class Back implements BulkReceiver.Stream {
        @Override
        public void taken() {
            back(() -> makeRoom(1));
        }

        @Override
        public void abort(String why) {
            receiverDone = true;
            receiving.remove(Bulk.this);
            back(() -> fail(why));
        }
    }
}
